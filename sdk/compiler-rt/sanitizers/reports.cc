// The options, files and output of the sanitizers.
//
// The simulator takes the output itself (shim/src/sim/sanitizers.ts). A report then makes no system
// call, so neither a fault nor another thread's exit can cut it short.

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "platform.h"
#include "sanitizer_common/sanitizer_file.h"
#include "sanitizer_common/sanitizer_flags.h"

namespace __sanitizer {
namespace {

// The simulator replaces this in the function table, by one that returns 1.
int NoSimulator(const char* /*text*/, uptr /*size*/) { return 0; }
int (*volatile const tell_simulator)(const char*, uptr) = NoSimulator;

bool IsSimulated() { return tell_simulator(nullptr, 0) != 0; }

bool Conclude(sptr result, uptr* size, error_t* error) {
  if (result < 0 && error != nullptr) *error = errno;
  if (result >= 0 && size != nullptr) *size = result;
  return result >= 0;
}

bool HasType(const char* path, mode_t type) {
  struct stat status;
  return stat(path, &status) == 0 && (status.st_mode & S_IFMT) == type;
}

}  // namespace

extern "C" [[clang::export_name("backtab:sanitizer-output")]] uptr backtab_sanitizer_slot() {
  return reinterpret_cast<uptr>(NoSimulator);
}

extern "C" char* _emscripten_sanitizer_get_option(const char* name) {
  static char options[4096];
  const char* const given = getenv(name);
  if (!IsSimulated() || internal_strcmp(name, "UBSAN_OPTIONS") != 0) return getenv(name);
  internal_snprintf(options, sizeof options, "print_stacktrace=1 %s halt_on_error=1",
                    given != nullptr ? given : "");
  return options;
}

void InitializePlatformCommonFlags(CommonFlags* flags) {
  if (!IsSimulated()) return;
  // The summary tells the simulator that a report is complete.
  flags->print_summary = true;
  flags->color = "never";
  flags->log_path = "stderr";
}

extern "C" bool _emscripten_sanitizer_use_colors() {
  // A program goes on after undefined behavior.
  const int saved = errno;
  const bool has_colors = report_file.fd == STDERR_FILENO && isatty(STDERR_FILENO) != 0;
  errno = saved;
  return has_colors;
}

uptr internal_getpid() { return IsSimulated() ? 0 : getpid(); }

void ReportFile::Write(const char* text, uptr size) {
  if (tell_simulator(text, size) != 0) return;
  const SpinMutexLock lock(mu);
  ReopenIfNecessary();
  WriteToFile(fd, text, size);
}

// A report that has begun decides the exit status.
BEFORE(__kernel_exit_group, int status) {
  if (status == 0 && common_flags()->exitcode != 0) {
    const ScopedErrorReportLock wait_for_report;
  }
}

fd_t OpenFile(const char* path, FileAccessMode mode, error_t* error) {
  const int flags = mode == RdOnly ? O_RDONLY : O_RDWR | O_CREAT | (mode == WrOnly ? O_TRUNC : 0);
  const int file = open(path, flags | O_CLOEXEC, 0660);
  return Conclude(file, nullptr, error) ? file : kInvalidFd;
}

bool ReadFromFile(fd_t file, void* buffer, uptr size, uptr* done, error_t* error) {
  return Conclude(read(file, buffer, size), done, error);
}

bool WriteToFile(fd_t file, const void* buffer, uptr size, uptr* done, error_t* error) {
  return Conclude(write(file, buffer, size), done, error);
}

void CloseFile(fd_t file) { close(file); }
bool FileExists(const char* path) { return HasType(path, S_IFREG); }
bool DirExists(const char* path) { return HasType(path, S_IFDIR); }
bool CreateDir(const char* path) { return mkdir(path, 0755) == 0; }
bool IsPathSeparator(const char character) { return character == '/'; }
bool IsAbsolutePath(const char* path) { return path != nullptr && IsPathSeparator(path[0]); }

}  // namespace __sanitizer
