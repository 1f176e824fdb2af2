// The end of the process.

#ifndef BACKTAB_KERNEL_PROCESS_EXIT_H_
#define BACKTAB_KERNEL_PROCESS_EXIT_H_

namespace kernel {

// Work that must be done before a process ends, such as writing back shared mappings. Hooks are
// `constinit` globals, and run for every process that ends, which is then the calling one.
struct ExitHook {
  void (*run)();
  ExitHook* next = nullptr;
};

// Adding a hook again does nothing.
void AddExitHook(ExitHook& hook);

// Runs the hooks, the latest first, unless they have run for this process.
void RunExitHooks();

// In a linked kernel: runs the hooks and ends all threads. Call it with the kernel lock held.
[[noreturn]] void ExitProcess(int status);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_EXIT_H_
