// The objects in a linker's input file.

#ifndef BACKTAB_SDK_DRIVER_ARCHIVES_H_
#define BACKTAB_SDK_DRIVER_ARCHIVES_H_

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// Returns a file's contents, or nothing when it cannot be read.
using ReadFunction = std::function<std::optional<std::string>(const std::string& path)>;

struct ArchiveMember {
  std::string name;
  std::string content;
};

// Calls `visit` with each member of the archive at `path`, or with the file itself if it is not an
// archive.
void ForEachMember(const std::string& path, const ReadFunction& read,
                   const std::function<void(std::string_view)>& visit);

// The same members, with their names.
std::vector<ArchiveMember> ReadMembers(const std::string& path, const ReadFunction& read);

// Empty for anything but an archive that stores its members.
std::string_view FirstMember(std::string_view archive);

// It has no symbol index, which wasm-ld does not read.
std::string MakeArchive(std::span<const ArchiveMember> members);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_ARCHIVES_H_
