// The objects in a linker's input file.

#ifndef BACKTAB_SDK_DRIVER_ARCHIVES_H_
#define BACKTAB_SDK_DRIVER_ARCHIVES_H_

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// Returns a file's contents, or nothing when it cannot be read.
using ReadFunction = std::function<std::optional<std::string>(const std::string& path)>;

// Calls `visit` with each member of the archive at `path`, including its symbol index, or with the
// file itself if it is not an archive.
void ForEachMember(const std::string& path, const ReadFunction& read,
                   const std::function<void(std::string_view)>& visit);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_ARCHIVES_H_
