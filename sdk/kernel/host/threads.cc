#include "host/threads.h"

#include <cstddef>

// The component model's built-in functions for threads.
#define BUILT_IN(name) extern "C" __attribute__((import_module("$root"), import_name(name)))
BUILT_IN("[thread-new-indirect-v0]") int thread_new(void (*start)(void*), void* argument);
BUILT_IN("[thread-index]") int thread_index();
BUILT_IN("[thread-suspend]") int thread_suspend();
BUILT_IN("[thread-resume-later]") void thread_resume_later(int thread);
BUILT_IN("[thread-yield]") int thread_yield();

// In threads_start.S.
extern "C" void backtab_begin_thread(void* start);

namespace kernel::host {

static_assert(offsetof(ThreadStart, stack_top) == 0 && offsetof(ThreadStart, tls_base) == 4 &&
                  offsetof(ThreadStart, run) == 8,
              "threads_start.S reads these members");

int CreateThread(ThreadStart* start) { return thread_new(backtab_begin_thread, start); }
int CurrentThread() { return thread_index(); }
void SuspendThread() { thread_suspend(); }
void ResumeThread(int thread) { thread_resume_later(thread); }
void YieldThread() { thread_yield(); }

}  // namespace kernel::host
