// Memory, threads and the process, for LLVM's sanitizer_common.
//
// Only a report makes system calls, and the rewriter puts no preemption points into the sanitizers.
// So no other thread, signal handler or fork finds one of the allocator's locks taken.

#include "platform.h"

#include <errno.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sanitizer_common/sanitizer_flags.h"
#include "sanitizer_common/sanitizer_stoptheworld.h"

extern "C" {
#include "../../libc/malloc/heap_pages.h"
extern char __stack_low[], __stack_high[];
}

namespace __sanitizer {

constinit thread_local StackRange thread_stack = {};

uptr GetPageSize() { return kPageSize; }
uptr GetMmapGranularity() { return kPageSize; }
uptr GetMaxUserVirtualAddress() { return ~uptr{0}; }

void* MmapOrDieOnFatalError(uptr size, const char* /*purpose*/) {
  return MapHeapPages(RoundUpTo(size, kPageSize), 1);
}

void* MmapOrDie(uptr size, const char* purpose, bool raw_report) {
  void* const pages = MmapOrDieOnFatalError(size, purpose);
  if (pages == nullptr) ReportMmapFailureAndDie(size, purpose, "allocate", ENOMEM, raw_report);
  return pages;
}

bool ErrorIsOOM(error_t error) { return error == ENOMEM; }

void* MmapNoReserveOrDie(uptr size, const char* purpose) { return MmapOrDie(size, purpose); }

void UnmapOrDie(void* pages, uptr size, bool /*raw_report*/) {
  if (pages != nullptr && size != 0) UnmapHeapPages(pages, RoundUpTo(size, kPageSize));
}

void* MmapAlignedOrDieOnFatalError(uptr size, uptr alignment, const char* /*purpose*/) {
  char* const area = static_cast<char*>(ReserveHeapPages(nullptr, size + alignment));
  if (area == nullptr) return nullptr;
  const uptr skipped = -reinterpret_cast<uptr>(area) % alignment;
  UnmapOrDie(area, skipped);
  UnmapOrDie(area + skipped + size, alignment - skipped);
  CommitHeapPages(area + skipped, size);
  return area + skipped;
}

bool IsAccessibleMemoryRange(uptr begin, uptr size) {
  return u64{begin} + size <= emscripten_get_heap_size();
}

uptr GetThreadSelf() { return reinterpret_cast<uptr>(&thread_stack); }
ThreadID GetTid() { return GetThreadSelf(); }

void GetThreadStackTopAndBottom(bool /*at_initialization*/, uptr* top, uptr* bottom) {
  const bool is_main = thread_stack.high == 0;
  *top = is_main ? reinterpret_cast<uptr>(__stack_high) : thread_stack.high;
  *bottom = is_main ? Max(reinterpret_cast<uptr>(__stack_low), kPageSize) : thread_stack.low;
}

// Only one thread runs at a time.
void StopTheWorld(StopTheWorldCallback callback, void* argument) {
  struct NoThreads final : SuspendedThreadsList {};
  callback(NoThreads(), argument);
}

uptr internal_sched_yield() { return sched_yield(); }
void internal_usleep(u64 microseconds) { usleep(microseconds); }
void FutexWait(atomic_uint32_t* /*word*/, u32 /*expected*/) { sched_yield(); }
void FutexWake(atomic_uint32_t* /*word*/, u32 /*count*/) {}

// It only times the compression of stack traces.
u64 MonotonicNanoTime() { return 0; }

const char* GetEnv(const char* name) { return getenv(name); }
char** GetArgv() { return nullptr; }
int Atexit(void (*function)()) { return atexit(function); }
void Abort() { abort(); }
void internal__exit(int status) { _Exit(status); }

uptr ReadBinaryName(char* name, uptr size) {
  internal_strlcpy(name, program_invocation_name, size);
  return internal_strlen(name);
}

uptr ReadLongProcessName(char* name, uptr size) { return ReadBinaryName(name, size); }

// WebAssembly has no counterpart of these.
const char* SignalContext::Describe() const { return ""; }
void SignalContext::DumpAllRegisters(void* /*context*/) {}
bool SignalContext::IsStackOverflow() const { return false; }
void CheckASLR() {}
void DumpProcessMap() {}
void InitializeCoverage(bool /*enabled*/, const char* /*directory*/) {}
void InitializePlatformEarly() {}
void ReleaseMemoryPagesToOS(uptr /*begin*/, uptr /*end*/) {}
bool MprotectReadOnly(uptr /*begin*/, uptr /*size*/) { return true; }
void* internal_start_thread(void* (* /*function*/)(void*), void* /*argument*/) { return nullptr; }
void internal_join_thread(void* /*thread*/) {}

}  // namespace __sanitizer
