// The host's cooperative threads. A thread runs until it makes a call to the host.

#ifndef BACKTAB_KERNEL_HOST_THREADS_H_
#define BACKTAB_KERNEL_HOST_THREADS_H_

#include <cstdint>

// Lets the host call a function by this name. Such a function must not wait.
#ifdef __wasm__
#define HOST_EXPORT(name) extern "C" __attribute__((export_name(name)))
#else
#define HOST_EXPORT(name) extern "C"
#endif

namespace kernel::host {

// What a new thread starts with. It must stay valid until `run` is called.
struct ThreadStart {
  void* stack_top;
  void* tls_base;
  void (*run)(ThreadStart* start);
};

// Returns the number of a new thread, which is suspended at first and ends when `run` returns.
int CreateThread(ThreadStart* start);

int CurrentThread();

// Stops the calling thread until another one resumes it.
void SuspendThread();

// Lets a suspended thread run when the calling one next waits or yields.
void ResumeThread(int thread);

void YieldThread();

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_THREADS_H_
