#include "failing_calls.h"

#include <algorithm>
#include <utility>

#include "../rewrite/link_map.h"
#include "../rewrite/text.h"
#include "link_step.h"

namespace backtab {
namespace {

// These need a second process. daemon goes on without one.
constexpr std::string_view kProcessFunctions[] = {
    "_Fork", "clone", "fork", "forkpty", "popen", "posix_spawn", "posix_spawnp", "system", "vfork",
};

// Functions whose system call has another name. sdk/tests/failing-calls.test.ts calls each function
// of the library that the note can name.
constexpr std::pair<std::string_view, std::string_view> kSystemCalls[] = {
    {"adjtime", "clock_adjtime64"},
    {"adjtimex", "clock_adjtime64"},
    {"brk", "heap_map"},
    {"execl", "execve"},
    {"execle", "execve"},
    {"execlp", "execve"},
    {"execv", "execve"},
    {"execvp", "execve"},
    {"execvpe", "execve"},
    {"fexecve", "execve"},
    {"inotify_init", "inotify_init1"},
    {"klogctl", "syslog"},
    {"mkfifo", "mknodat"},
    {"mkfifoat", "mknodat"},
    {"mknod", "mknodat"},
    {"mq_getattr", "mq_getsetattr"},
    {"mq_setattr", "mq_getsetattr"},
    {"mq_receive", "mq_timedreceive_time64"},
    {"mq_send", "mq_timedsend_time64"},
    {"nanosleep", "clock_nanosleep"},
    {"settimeofday", "clock_settime64"},
    {"syslog", "sendto"},
    {"umount", "umount2"},
};

bool AlwaysFails(std::string_view function, const std::set<std::string_view>& missing) {
  if (std::ranges::count(kProcessFunctions, function) > 0) {
    return missing.contains("__kernel_clone") || missing.contains("__kernel_clone_process");
  }
  std::string call = "__kernel_" + std::string(function);
  for (const auto& [name, system_call] : kSystemCalls) {
    if (name == function) call = "__kernel_" + std::string(system_call);
  }
  return missing.contains(call) || missing.contains(call + "64") ||
         missing.contains(call + "_time64");
}

}  // namespace

std::set<std::string> FailingCalls(std::string_view link_map, std::string_view references,
                                   const std::vector<std::string>& libraries) {
  const std::set<std::string_view> linked = SymbolsOfArchive(link_map, "libc.a");
  std::set<std::string_view> missing = SymbolsOfArchive(link_map, "libmissing.a");
  missing.merge(SymbolsOfArchive(link_map, "libprocesses.a"));
  std::set<std::string> found;
  while (!references.empty()) {
    // The file that refers to a symbol, the member that defines it, and the symbol.
    std::string_view line = TakeUntil(references, '\n');
    const std::string_view file = TakeUntil(line, '\t');
    TakeUntil(line, '\t');
    if (!IsInLibraries(file, libraries) && linked.contains(line) && AlwaysFails(line, missing)) {
      found.emplace(line);
    }
  }
  return found;
}

bool NeedsProcesses(std::string_view function, std::string_view link_map) {
  return AlwaysFails(function, SymbolsOfArchive(link_map, "libprocesses.a"));
}

std::string FailingCallNote(std::string_view function, const std::string& reason) {
  return "this program calls " + std::string(function) + "(), which always fails here (ENOSYS)" +
         (reason.empty() ? "" : ", because " + reason);
}

}  // namespace backtab
