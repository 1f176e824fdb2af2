// Checks the accesses of the C and C++ libraries, and the buffers of system calls. The rewriter
// adds the calls of these functions (sdk/rewrite/library_checks.h).

#include <poll.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/times.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <time.h>

#include "asan/asan_interceptors_memintrinsics.h"
#include "asan/asan_report.h"
#include "asan/asan_stack.h"
#include "asan/asan_suppressions.h"
#include "platform.h"

namespace __asan {
namespace {

[[gnu::always_inline]] inline u8 ShadowOf(uptr address) {
  return *reinterpret_cast<u8*>(MEM_TO_SHADOW(address));
}

[[gnu::noinline]] void ReportAccess(uptr address, uptr size, bool is_write) {
  // The call chain omits this file, so this is the site at which it was entered.
  const uptr pc = StackTrace::GetCurrentPc();
  const uptr bp = GET_CURRENT_FRAME();
  if (HaveStackTraceBasedSuppressions()) {
    GET_STACK_TRACE_FATAL(pc, bp);
    if (IsStackTraceSuppressed(&stack)) return;
  }
  ReportGenericError(pc, bp, bp, address, is_write, size, 0, /*fatal=*/false);
}

// A system call fails with EFAULT for other ranges.
bool IsMemory(const void* buffer, uptr size) {
  const auto begin = reinterpret_cast<uptr>(buffer);
  return AsanInited() && AddrIsInMem(begin) && IsAccessibleMemoryRange(begin, size);
}

void CheckBuffer(const void* buffer, sptr size, bool is_write) {
  if (size <= 0 || !IsMemory(buffer, size)) return;
  const uptr bad = __asan_region_is_poisoned(reinterpret_cast<uptr>(buffer), size);
  if (bad != 0) ReportAccess(bad, size, is_write);
}

void Reads(const void* buffer, sptr size) { CheckBuffer(buffer, size, false); }
void Wrote(const void* buffer, sptr size) { CheckBuffer(buffer, size, true); }

void ReadsString(const char* text) {
  if (IsMemory(text, 1)) Reads(text, static_cast<sptr>(internal_strlen(text) + 1));
}

void ReadsStrings(const char* const* list) {
  for (; IsMemory(static_cast<const void*>(list), sizeof *list); ++list) {
    Reads(static_cast<const void*>(list), sizeof *list);
    if (*list == nullptr) return;
    ReadsString(*list);
  }
}

void CheckVector(const iovec* parts, uptr count, sptr total, bool is_write) {
  if (count > UIO_MAXIOV || !IsMemory(parts, count * sizeof *parts)) return;
  for (uptr i = 0; i < count && total > 0; ++i) {
    Reads(&parts[i], sizeof *parts);
    const auto size = static_cast<sptr>(Min<uptr>(parts[i].iov_len, total));
    CheckBuffer(parts[i].iov_base, size, is_write);
    total -= size;
  }
}

void ReadsVector(const iovec* parts, uptr count) { CheckVector(parts, count, __LONG_MAX__, false); }

// The kernel cuts an address to the room that the caller has given, and stores the full length.
constinit thread_local socklen_t address_room = 0;

void NoteRoom(const socklen_t* length) {
  Reads(length, sizeof *length);
  address_room = IsMemory(length, sizeof *length) ? *length : 0;
}

void WroteAddress(sptr result, const void* address, const socklen_t* length) {
  if (result >= 0 && address_room > 0)
    Wrote(address, static_cast<sptr>(Min(address_room, *length)));
}

// libc++ is compiled without the annotations of containers, so they are no errors here.
[[gnu::noinline]] uptr FindBadByte(uptr address, uptr size) {
  const uptr bad = AsanInited() ? __asan_region_is_poisoned(address, Min(size, ~address)) : 0;
  const bool is_partial = ShadowOf(bad) < ASAN_SHADOW_GRANULARITY;
  const u8 kind = ShadowOf(is_partial ? bad + ASAN_SHADOW_GRANULARITY : bad);
  return kind == kAsanContiguousContainerOOBMagic ? 0 : bad;
}

[[gnu::always_inline]] inline void CheckAccess(uptr address, uptr size, bool is_write) {
  if (QuickCheckForUnpoisonedRegion(address, size)) return;
  if (const uptr bad = FindBadByte(address, size)) ReportAccess(bad, size, is_write);
}

}  // namespace

extern "C" {

[[gnu::used]] void __asan_library_access(uptr address, uptr size, int is_write) {
  CheckAccess(address, size, is_write != 0);
}

// The simulator stalls a thread between the check of an access and the access itself
// (sdk/kernel/gate/access_points.cc). Another thread may free the memory meanwhile.
void __asan_yield_at_access(void (*yield)(), uptr address, bool is_write) {
  const bool was_valid = AsanInited() && !AddrIsInShadow(address) && !AddressIsPoisoned(address);
  yield();
  if (was_valid) CheckAccess(address, 1, is_write);
}

}  // extern "C"

BEFORE(memset, uptr to, int, uptr size) { CheckAccess(to, size, true); }
AFTER(strlen, uptr length, uptr text) { CheckAccess(text, length + 1, false); }

AFTER(memchr, uptr found, uptr begin, int, uptr size) {
  CheckAccess(begin, found != 0 ? found - begin + 1 : size, false);
}

BEFORE(memcpy, uptr to, uptr from, uptr size) {
  CheckAccess(from, size, false);
  CheckAccess(to, size, true);
}

BEFORE(memmove, uptr to, uptr from, uptr size) { __asan_before_memcpy(to, from, size); }

AFTER(memcmp, int result, uptr first, uptr second, uptr size) {
  if (result != 0 && !common_flags()->strict_memcmp) return;
  CheckAccess(first, size, false);
  CheckAccess(second, size, false);
}

BEFORE(strcpy, const char* to, const char* from) {
  const uptr size = internal_strlen(from) + 1;
  CHECK_RANGES_OVERLAP("strcpy", to, size, from, size);
}

// Input is checked before a call, since its receiver may free it before the call returns. Output is
// checked as far as it was written.
#define READS_BUFFER(call) \
  BEFORE(__kernel_##call, int, const void* buffer, sptr size) { Reads(buffer, size); }
#define READS_VECTOR(call) \
  BEFORE(__kernel_##call, int, const iovec* parts, uptr count) { ReadsVector(parts, count); }
#define READS_PATH(call) \
  BEFORE(__kernel_##call, const char* path) { ReadsString(path); }
#define READS_PATH_AT(call) \
  BEFORE(__kernel_##call, int, const char* path) { ReadsString(path); }
#define READS_PATHS_AT(call)                                            \
  BEFORE(__kernel_##call, int, const char* from, int, const char* to) { \
    ReadsString(from);                                                  \
    ReadsString(to);                                                    \
  }
#define WRITES_BUFFER(call) \
  AFTER(__kernel_##call, sptr result, int, void* buffer) { Wrote(buffer, result); }
#define WRITES_VECTOR(call)                                                  \
  AFTER(__kernel_##call, sptr result, int, const iovec* parts, uptr count) { \
    CheckVector(parts, count, result, true);                                 \
  }
// The further arguments are the types of the parameters before the one in question.
#define READS_OBJECT(call, type, ...) \
  BEFORE(__kernel_##call, __VA_ARGS__, const void* object) { Reads(object, sizeof(type)); }
#define WRITES_OBJECT(call, type, ...)                                          \
  AFTER(__kernel_##call, sptr result, __VA_OPT__(__VA_ARGS__, ) void* object) { \
    if (result >= 0) Wrote(object, sizeof(type));                               \
  }
#define WRITES_ADDRESS(call, ...)                                                            \
  BEFORE(__kernel_##call, __VA_ARGS__, void*, const socklen_t* length) { NoteRoom(length); } \
  AFTER(__kernel_##call, sptr result, __VA_ARGS__, void* address, const socklen_t* length) { \
    WroteAddress(result, address, length);                                                   \
  }

READS_BUFFER(write)
READS_BUFFER(pwrite64)
READS_BUFFER(bind)
READS_BUFFER(connect)
READS_BUFFER(mq_timedsend_time64)
READS_VECTOR(writev)
READS_VECTOR(pwritev)
READS_VECTOR(pwritev2)
READS_PATH(chdir)
READS_PATH(truncate64)
READS_PATH(statfs64)
READS_PATH(memfd_create)
READS_PATH_AT(openat)
READS_PATH_AT(statx)
READS_PATH_AT(mkdirat)
READS_PATH_AT(mknodat)
READS_PATH_AT(unlinkat)
READS_PATH_AT(faccessat)
READS_PATH_AT(faccessat2)
READS_PATH_AT(fchmodat)
READS_PATH_AT(fchownat)
READS_PATH_AT(readlinkat)
READS_PATH_AT(utimensat_time64)
READS_PATH_AT(inotify_add_watch)
READS_PATHS_AT(renameat2)
READS_PATHS_AT(linkat)
WRITES_BUFFER(read)
WRITES_BUFFER(pread64)
WRITES_BUFFER(getdents64)
WRITES_BUFFER(mq_timedreceive_time64)
WRITES_VECTOR(readv)
WRITES_VECTOR(preadv)
WRITES_VECTOR(preadv2)
WRITES_ADDRESS(accept, int)
WRITES_ADDRESS(accept4, int)
WRITES_ADDRESS(getsockname, int)
WRITES_ADDRESS(getpeername, int)
WRITES_ADDRESS(getsockopt, int, int, int)
READS_OBJECT(epoll_ctl, epoll_event, int, int, int)
WRITES_OBJECT(pipe2, int[2])
WRITES_OBJECT(socketpair, int[2], int, int, int)
WRITES_OBJECT(clock_gettime64, timespec, int)
WRITES_OBJECT(uname, utsname)
WRITES_OBJECT(times, tms)
WRITES_OBJECT(prlimit64, rlimit, int, int, int)

AFTER(__kernel_getrandom, sptr result, void* buffer) { Wrote(buffer, result); }
AFTER(__kernel_getcwd, sptr result, void* buffer) { Wrote(buffer, result); }
AFTER(__kernel_readlinkat, sptr result, int, int, void* buffer) { Wrote(buffer, result); }
BEFORE(__kernel_setsockopt, int, int, int, const void* value, sptr size) { Reads(value, size); }

AFTER(__kernel_ioctl, sptr result, int, int request, void* value) {
  if (result < 0) return;
  if (request == FIONBIO) Reads(value, sizeof(int));
  if (request == FIONREAD || request == TIOCOUTQ) Wrote(value, sizeof(int));
  if (request == TIOCGWINSZ) Wrote(value, sizeof(winsize));
}

// The size of a System V message leaves out its type.
BEFORE(__kernel_msgsnd, int, const long* type, sptr size) { Reads(type + 1, size); }
AFTER(__kernel_msgrcv, sptr result, int, long* type) { Wrote(type + 1, result); }

BEFORE(__kernel_symlinkat, const char* target, int, const char* path) {
  ReadsString(target);
  ReadsString(path);
}

BEFORE(execve, const char* path, const char* const* arguments, const char* const* environment) {
  ReadsString(path);
  ReadsStrings(arguments);
  ReadsStrings(environment);
}

AFTER(__kernel_epoll_pwait, sptr result, int, void* events) {
  Wrote(events, result * sptr{sizeof(epoll_event)});
}

AFTER(__kernel_ppoll_time64, sptr result, void* entries, sptr count) {
  if (result >= 0) Wrote(entries, count * sptr{sizeof(pollfd)});
}

AFTER(__kernel_pselect6_time64, sptr result, sptr count, void* in, void* out, void* errors) {
  const void* const sets[] = {in, out, errors};
  for (const void* const set : sets)
    Wrote(set, result < 0 ? 0 : (Min<sptr>(count, FD_SETSIZE) + 7) / 8);
}

BEFORE(__kernel_sendto, int, const void* buffer, sptr size, int, const void* address, sptr length) {
  Reads(buffer, size);
  Reads(address, length);
}

BEFORE(__kernel_recvfrom, int, int, int, int, int, const socklen_t* length) { NoteRoom(length); }

// With MSG_TRUNC, the result can exceed the size.
AFTER(__kernel_recvfrom, sptr result, int, void* buffer, sptr size, int, void* address,
      const socklen_t* length) {
  Wrote(buffer, Min(result, size));
  WroteAddress(result, address, length);
}

BEFORE(__kernel_sendmsg, int, const msghdr* message) {
  if (!IsMemory(message, sizeof *message)) return;
  Reads(message, sizeof *message);
  Reads(message->msg_name, static_cast<sptr>(message->msg_namelen));
  Reads(message->msg_control, static_cast<sptr>(message->msg_controllen));
  ReadsVector(message->msg_iov, message->msg_iovlen);
}

BEFORE(__kernel_recvmsg, int, const msghdr* message) { NoteRoom(&message->msg_namelen); }

AFTER(__kernel_recvmsg, sptr result, int, const msghdr* message) {
  if (result < 0) return;
  WroteAddress(result, message->msg_name, &message->msg_namelen);
  Wrote(message->msg_control, static_cast<sptr>(message->msg_controllen));
  CheckVector(message->msg_iov, message->msg_iovlen, result, true);
}

BEFORE(__kernel_sendmmsg, int, const mmsghdr* messages, uptr count) {
  for (uptr i = 0; i < Min<uptr>(count, UIO_MAXIOV); ++i)
    __asan_before___kernel_sendmsg(0, &messages[i].msg_hdr);
}

AFTER(__kernel_recvmmsg_time64, sptr result, int, const mmsghdr* messages) {
  Wrote(messages, result * sptr{sizeof *messages});
  for (sptr i = 0; i < result; ++i) {
    const auto& [message, size] = messages[i];
    CheckVector(message.msg_iov, message.msg_iovlen, static_cast<sptr>(size), true);
  }
}

}  // namespace __asan
