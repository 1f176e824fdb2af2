#include "archives.h"

#include <algorithm>
#include <charconv>
#include <filesystem>

namespace backtab {
namespace {

constexpr std::string_view kArchiveMagic = "!<arch>\n";
constexpr std::string_view kThinArchiveMagic = "!<thin>\n";
constexpr std::size_t kMemberHeaderSize = 60;

using MemberVisitor = std::function<void(std::string_view name, std::string_view content)>;

std::size_t NumberInHeader(std::string_view field) {
  std::size_t number = 0;
  std::from_chars(field.data(), field.data() + field.size(), number);
  return number;
}

// Visits the members that are stored in an archive, and returns its table of long names.
std::string_view VisitStored(std::string_view file, const MemberVisitor& visit) {
  std::string_view names;
  for (std::size_t place = kArchiveMagic.size(); place + kMemberHeaderSize <= file.size();) {
    std::string_view name = file.substr(place, 16);
    const std::size_t size = NumberInHeader(file.substr(place + 48, 10));
    place += kMemberHeaderSize;
    if (size > file.size() - place) break;
    const std::string_view member = file.substr(place, size);
    place += size + size % 2;
    if (name.starts_with("//")) {
      names = member;
      if (file.starts_with(kThinArchiveMagic)) break;
    } else if (name.starts_with("#1/")) {  // On macOS, the name precedes the content.
      name = member.substr(0, NumberInHeader(name.substr(3)));
      if (!name.starts_with("__.SYMDEF"))
        visit(name.substr(0, name.find('\0')), member.substr(name.size()));
    } else if (!name.starts_with("/ ") && !name.starts_with("/SYM64/")) {
      if (name.starts_with('/'))
        name = names.substr(std::min(NumberInHeader(name.substr(1)), names.size()));
      visit(name.substr(0, name.find('/')), member);
    }
  }
  return names;
}

void VisitMembers(const std::string& path, const ReadFunction& read, const MemberVisitor& visit) {
  const std::string file = read(path).value_or("");
  const bool thin = file.starts_with(kThinArchiveMagic);
  if (!thin && !file.starts_with(kArchiveMagic)) return visit(path, file);
  std::string_view names = VisitStored(file, visit);
  // The members of a thin archive are files, whose paths are in its table of long names.
  for (std::size_t end = 0; thin && (end = names.find("/\n")) != std::string_view::npos;
       names.remove_prefix(end + 2)) {
    const auto member = std::filesystem::path(path).parent_path() / names.substr(0, end);
    visit(member.filename().string(), read(member.string()).value_or(""));
  }
}

void AppendMember(std::string& archive, std::string header, std::string_view content) {
  header.resize(16, ' ');
  header += "0           0     0     644     " + std::to_string(content.size());
  header.resize(kMemberHeaderSize - 2, ' ');
  archive.append(header).append("`\n").append(content).append(content.size() % 2, '\n');
}

}  // namespace

void ForEachMember(const std::string& path, const ReadFunction& read,
                   const std::function<void(std::string_view)>& visit) {
  VisitMembers(path, read, [&](std::string_view, std::string_view content) { visit(content); });
}

std::vector<ArchiveMember> ReadMembers(const std::string& path, const ReadFunction& read) {
  std::vector<ArchiveMember> members;
  VisitMembers(path, read, [&](std::string_view name, std::string_view content) {
    members.push_back({std::string(name), std::string(content)});
  });
  return members;
}

std::string_view FirstMember(std::string_view archive) {
  std::optional<std::string_view> first;
  if (archive.starts_with(kArchiveMagic))
    VisitStored(archive, [&](auto, std::string_view member) { first = first.value_or(member); });
  return first.value_or("");
}

std::string MakeArchive(std::span<const ArchiveMember> members) {
  std::string names;
  for (const ArchiveMember& member : members) names += member.name + "/\n";
  std::string archive(kArchiveMagic);
  AppendMember(archive, "//", names);
  std::size_t offset = 0;
  for (const ArchiveMember& member : members) {
    AppendMember(archive, '/' + std::to_string(offset), member.content);
    offset += member.name.size() + 2;
  }
  return archive;
}

}  // namespace backtab
