#include "archives.h"

#include <charconv>
#include <filesystem>

namespace backtab {
namespace {

constexpr std::string_view kArchiveMagic = "!<arch>\n";
constexpr std::string_view kThinArchiveMagic = "!<thin>\n";
constexpr std::size_t kMemberHeaderSize = 60;

// The members of a thin archive are files, whose paths are in its table of long names.
void ForEachNamedFile(const std::string& archive, std::string_view names, const ReadFunction& read,
                      const std::function<void(std::string_view)>& visit) {
  for (std::size_t end = 0; (end = names.find("/\n")) != std::string_view::npos;
       names.remove_prefix(end + 2)) {
    const auto member = std::filesystem::path(archive).parent_path() / names.substr(0, end);
    visit(read(member.string()).value_or(""));
  }
}

}  // namespace

void ForEachMember(const std::string& path, const ReadFunction& read,
                   const std::function<void(std::string_view)>& visit) {
  const std::string content = read(path).value_or("");
  const std::string_view file = content;
  const bool thin = file.starts_with(kThinArchiveMagic);
  if (!thin && !file.starts_with(kArchiveMagic)) return visit(file);
  for (std::size_t place = kArchiveMagic.size(); place + kMemberHeaderSize <= file.size();) {
    const std::string_view header = file.substr(place, kMemberHeaderSize);
    std::size_t size = 0;
    std::from_chars(&header[48], &header[58], size);
    place += kMemberHeaderSize;
    if (size > file.size() - place) break;
    const std::string_view member = file.substr(place, size);
    if (thin && header.starts_with("//")) return ForEachNamedFile(path, member, read, visit);
    visit(member);
    place += size + size % 2;
  }
}

}  // namespace backtab
