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

#endif  // BACKTAB_KERNEL_GATE_INTERFACE_H_
