#include "shared/process/executable.h"

#include <fcntl.h>
#include <sys/inotify.h>

#include <algorithm>
#include <string_view>

#include "fs/hooks.h"
#include "fs/path_walk.h"
#include "fs/write_access.h"
#include "procfs/links.h"
#include "procfs/text.h"
#include "shared/process/images.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's limits on the first line of a script, and on interpreters that are scripts.
constexpr size_t kLineSize = 256;
constexpr int kMostScripts = 5;

constexpr std::string_view kBlanks = " \t";
constexpr std::string_view kElfMagic = "\177ELF";

std::string_view Trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  text.remove_suffix(text.size() - (text.find_last_not_of(kBlanks) + 1));
  return text;
}

// `line` follows the "#!". All of it after the interpreter is one argument.
long ApplyScript(std::string_view line, const String& script, Command& command) {
  const size_t end = line.find_first_of(std::string_view("\n\0", 2));
  const bool is_cut = end == std::string_view::npos && line.size() == kLineSize - 2;
  line = Trimmed(line.substr(0, end));
  const size_t blank = std::min(line.find_first_of(kBlanks), line.size());
  if (line.empty() || (is_cut && blank == line.size())) return -ENOEXEC;
  Vector<String>& arguments = command.arguments;
  arguments[0] = script;
  const std::string_view argument = Trimmed(line.substr(blank));
  if (!argument.empty()) arguments.emplace(arguments.begin(), argument);
  arguments.emplace(arguments.begin(), line.substr(0, blank));
  return 0;
}

long Resolve(int descriptor, const String& path, int flags, Ref<Entry>& entry) {
  PathWalk walk;
  RETURN_IF_ERROR(walk.Start(descriptor, path, flags));
  return walk.Resolve((flags & AT_SYMLINK_NOFOLLOW) == 0, O_RDONLY, entry);
}

// The name by which an interpreter can open what the caller has named relative to a descriptor.
String NameFor(int descriptor, const String& path) {
  if (descriptor == AT_FDCWD || path.starts_with('/')) return path;
  String name = "/dev/fd/";
  AppendNumber(name, descriptor);
  return path.empty() ? name : name + "/" + path;
}

bool IsFirstProgram(Inode& file) {
  return file.volume() == nullptr && file.id() == FirstProgramEntry().inode().id();
}

// The file cannot be written while `opened` exists.
long OpenToExecute(Entry& entry, Ref<File>& opened) {
  RETURN_IF_ERROR(entry.inode().Open(entry, O_RDONLY, opened));
  ReportChange(entry, IN_OPEN);
  return DenyWriteAccess(static_cast<PathFile&>(*opened));
}

}  // namespace

long FindExecutable(int descriptor, int flags, Command& command, Executable& executable) {
  String path = command.path;
  command.path = NameFor(descriptor, path);
  for (int scripts = 0; scripts <= kMostScripts; ++scripts) {
    Ref<Entry> entry;
    const long error = Resolve(descriptor, path, flags, entry);
    // The first program has no file, yet it may start itself again by the name that it was given.
    if (error == 0 ? IsFirstProgram(entry->inode())
                   : error == -ENOENT && !path.empty() && path == FirstArguments().path) {
      executable = {&FirstImage(), nullptr};
      return 0;
    }
    RETURN_IF_ERROR(error);
    Inode& file = entry->inode();
    if (file.type() == S_IFLNK) return -ELOOP;
    if (mapping_hooks.before_access != nullptr && file.is_regular()) {
      RETURN_IF_ERROR(mapping_hooks.before_access(file, 0, SIZE_MAX));
    }
    Status status;
    RETURN_IF_ERROR(file.Stat(status));
    if (!file.is_regular() || (status.mode & 0111) == 0) return -EACCES;
    RETURN_IF_ERROR(OpenToExecute(*entry, executable.file));

    uint8_t start[kLineSize];
    const long count = file.Read(start, 0, MayUnlock::kYes);
    RETURN_IF_ERROR(count);
    ReportChange(*entry, IN_ACCESS);
    const std::string_view line(reinterpret_cast<const char*>(start), count);
    if (line.starts_with(std::string_view("\0asm", 4))) {
      return ImageOf(file, status, executable.image);
    }
    // The host can run one of the machine's programs only by its path, so it needs no more of it.
    if (line.starts_with(kElfMagic) && file.IsShared()) {
      status.size = kElfMagic.size();
      return ImageOf(file, status, executable.image);
    }
    if (!line.starts_with("#!")) return -ENOEXEC;
    String name = NameFor(descriptor, path);
    // The interpreter could not open it.
    if (name != path && Descriptors().close_on_exec(descriptor)) return -ENOENT;
    RETURN_IF_ERROR(ApplyScript(line.substr(2), name, command));
    path = command.arguments[0];
    descriptor = AT_FDCWD;
    flags = 0;
  }
  return -ELOOP;
}

}  // namespace kernel
