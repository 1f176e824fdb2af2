// What depends on whether the kernel is linked into its program (process/linked.cc) or shared by
// processes (shared/process).

#ifndef BACKTAB_KERNEL_PROCESS_PLACEMENT_H_
#define BACKTAB_KERNEL_PROCESS_PLACEMENT_H_

#include "base/time.h"
#include "base/user_memory.h"

namespace kernel {

struct Process;

// Called by a program's first call.
void BeginProgram();

// The stack pointer of the program in the present call, or one in the same stack.
UserAddress UserStackPointer();

// Makes all of the calling thread's stack count as live when memory is copied or swapped.
void KeepWholeStack();

// Called for every signal that is sent to the calling process, whatever its action is.
void NoteSignal(int number);

// Stops or ends the calling process. A shared kernel returns from this, and the process's threads
// stop or end when they next leave the kernel.
void TakeDefaultAction(int number);

// Announces that the calling thread is about to trap, and the signal that the trap stands for. The
// program traps by itself, so that the stack trace begins there.
void PrepareTrap(int number);

// The time in which any thread of the calling process has been running.
Nanoseconds ProcessCpuTime();

// The letter for its state in /proc, or 0 if that is the state of its thread.
char StateOf(const Process& process);

// Whether the caller may move a process into a group: 0 or a negative errno. setsid passes 0.
long CheckGroupChange(const Process& process, int group);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_PLACEMENT_H_
