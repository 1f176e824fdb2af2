// The interface between a program's instance and a shared kernel (docs/internals/processes.md).
// A program may run on the kernel of another release, so these layouts and numbers never change.
// This header is C and C++.

#ifndef BACKTAB_KERNEL_GATE_INTERFACE_H_
#define BACKTAB_KERNEL_GATE_INTERFACE_H_

#include <stdint.h>

// Where the linker has placed things in a program's initial memory.
struct ImageLayout {
  // The index in the function table at which the host puts the kernel's entry.
  uint32_t call_slot;
  // The first function of the main thread, and its first stack pointer and thread pointer.
  uint32_t main_function;
  uint32_t stack_pointer;
  uint32_t thread_pointer;
  // The main stack reaches from here to `stack_pointer`. Everything else in front of `heap_begin`
  // is static data.
  uint32_t stack_low;
  // Static data that never changes.
  uint32_t constants_begin;
  uint32_t constants_end;
  uint32_t heap_begin;
};

// The kernel's entry returns a call's result in the lower half. This bit asks for the thread's
// signal handlers to run.
static const uint64_t kWantsDelivery = (uint64_t)1 << 32;

// What the call next_signal stores beside a siginfo_t, and end_signal takes back.
struct SignalFrame {
  uint32_t handler;
  uint32_t flags;
  // The alternate stack to switch to; of size 0 if there is none.
  uint32_t stack_low;
  uint32_t stack_size;
  uint32_t disarmed_stack;
  // The signal mask for after the handler.
  uint32_t mask[2];
  // Linux's stack_t.
  uint32_t alternate_stack[3];
};

// The call clone_process takes the flags of `clone` and this. The child begins in `function`, on a
// new WebAssembly stack.
struct ProcessArguments {
  uint32_t function;
  uint32_t argument;
  // 0 for that of the caller.
  uint32_t stack_pointer;
  uint32_t thread_pointer;
};

#endif  // BACKTAB_KERNEL_GATE_INTERFACE_H_
