// The threads of a shared kernel. Each is a thread of the kernel's instance, with a stack in the
// kernel's memory, that calls into a program's instance and is called back for each system call.
//
// Only a trap removes a program's frames without running its destructors and handlers. So a thread
// that must end or replace its program leaves the kernel as usual and then traps. The host starts
// it again, as it does after a trap of the program.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_PROGRAM_THREAD_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_PROGRAM_THREAD_H_

#include "host/threads.h"
#include "shared/process/shared_process.h"

namespace kernel {

// Where a thread begins in its program.
struct ProgramEntry {
  uintptr_t function;
  uintptr_t argument;
  uintptr_t stack_pointer;
  uintptr_t thread_pointer;
};

class ProgramThread : private host::ThreadStart, public Allocated {
 public:
  // Null if there is no memory, or the node has as many threads as RLIMIT_NPROC allows.
  static ProgramThread* Create(SharedProcess& process, int id);

  // The calling thread.
  static ProgramThread& Current();

  ~ProgramThread();

  Thread& thread() { return thread_; }
  const Ref<UserStack>& stack() const { return stack_; }
  UserAddress stack_pointer() const { return stack_pointer_; }

  // Adds it to its process and lets it run. `stack` is null if its bounds are unknown.
  void Start(const ProgramEntry& entry, Ref<UserStack> stack, bool borrows_stack);

  // Makes the calling thread go on in its process's new program when it leaves the kernel.
  void Restart(const ProgramEntry& entry, Ref<UserStack> stack);

  // The first and the last step of each call of the program. The last waits while the process is
  // stopped, and does not return if the thread must end or restart.
  void EnterFromProgram(UserAddress stack_pointer);
  void ReturnToProgram();

  // The signal that the thread's next trap stands for.
  void set_trap_signal(int number) { trap_signal_ = number; }

 private:
  enum class Place : uint8_t { kStarting, kProgram, kKernel };

  // More than the kernel's thread_local variables take. They all start as zeros.
  static constexpr size_t kStorageSize = 256;

  ProgramThread(SharedProcess& process, int id, Buffer kernel_stack);

  static void Run(ThreadStart* start);
  void RunProgram();
  // Returns false if the thread must end. Otherwise nothing may let another thread run any more.
  bool PrepareToRun();
  void HandleTrap();
  void WaitWhileStopped();

  Task task_;
  Thread thread_;
  Buffer kernel_stack_;
  alignas(8) uint8_t storage_[kStorageSize] = {};
  ProgramEntry entry_{};
  Ref<UserStack> stack_;
  UserAddress stack_pointer_ = 0;
  UserAddress probed_at_ = 0;
  Place place_ = Place::kStarting;
  bool borrows_stack_ = false;
  bool restarts_ = false;
  int trap_signal_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_PROGRAM_THREAD_H_
