// The files of /proc, /sys, /etc and /dev that the kernel generates, as one table. Every program
// that opens a file links it, so it is data rather than code.

#ifndef BACKTAB_KERNEL_PROCFS_FILES_H_
#define BACKTAB_KERNEL_PROCFS_FILES_H_

#include <span>
#include <string_view>

namespace kernel {

// Components of a path that stand for a number. A thread's directory has the files of a process's,
// except for `task`.
inline constexpr char kProcessComponent = '#';
inline constexpr char kThreadComponent = '@';
inline constexpr char kDescriptorComponent = '*';
// This number follows "cpu".
inline constexpr char kProcessorComponent = '%';

// The component that stands for the program's name.
inline constexpr std::string_view kProgramComponent = "&";

// The first character of the text of a symbolic link, whose target follows.
inline constexpr char kLinkMark = '>';
// The same for a link of links.h, whose LinkKind follows.
inline constexpr char kProcessLinkMark = '=';

struct GeneratedFile {
  // Begins with "/", or with "dev/" for what MachineDevices holds. Directories exist because files
  // lie in them, and the files of a directory are adjacent.
  const char* path;
  // With the variables of text.h. Null for the terminal, and empty for the executable.
  const char* text;
};

std::span<const GeneratedFile> GeneratedFiles();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCFS_FILES_H_
