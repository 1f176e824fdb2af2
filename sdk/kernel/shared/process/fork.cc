// Creating processes. The program has captured its stack already, or the child begins in a function
// of its own (gate/processes/fork.cc).

#include <sched.h>

#include "process/clone_flags.h"
#include "process/cpu_limit.h"
#include "run_call.h"
#include "shared/process/program_thread.h"

namespace kernel {
namespace {

// Zombies count.
constexpr size_t kMostProcesses = 2048;

void Inherit(SharedProcess& child, const SharedProcess& parent) {
  child.group = parent.group;
  child.session = parent.session;
  child.session_without_terminal = parent.session_without_terminal;
  child.arguments = parent.arguments;
  child.arguments_address = parent.arguments_address;
  child.main_stack = parent.main_stack;
  child.executable = parent.executable;
  child.descriptors = parent.descriptors;
  child.working_directory = parent.working_directory;
  child.creation_mask = parent.creation_mask;
  child.signals.handled = parent.signals.handled;
  child.signals.ignored = parent.signals.ignored;
  child.signals.actions = parent.signals.actions;
  child.limits = parent.limits;
  child.settings = parent.settings;
  child.settings.subreaper = false;
}

Ref<UserStack> StackIn(AddressSpace& memory, const Ref<UserStack>& original) {
  if (!original) return nullptr;
  Ref<UserStack> copy = MakeRef<UserStack>(memory, original->low, original->top, original->pointer);
  copy->is_all_live = original->is_all_live;
  return copy;
}

// Only the end of the thread interrupts this.
void WaitForExec(SharedProcess& child) {
  VforkWait wait{*current_task};
  child.vfork_wait = &wait;
  while (!wait.done && !wait.task.killed) {
    Block(kNever, "the child of vfork", Interruptible::kNo);
  }
  if (!wait.done) child.vfork_wait = nullptr;
}

long Clone(uint32_t flags, User<ProcessArguments> address) {
  ProcessArguments arguments{};
  RETURN_IF_ERROR(address.Read(arguments));
  RETURN_IF_ERROR(CheckCloneFlags(flags));
  // The child would escape a signal for its whole group.
  if (current_task->killed) return -EINTR;
  if (Processes().size() >= kMostProcesses) return -EAGAIN;
  SharedProcess& parent = Self();
  const bool shares_memory = (flags & CLONE_VM) != 0;
  auto* const child = new SharedProcess;
  const int id = child->id = NewThreadId();
  ProgramThread* const thread = ProgramThread::Create(*child, id);
  if (thread != nullptr) child->memory = shares_memory ? parent.memory : parent.memory->Fork();
  if (thread == nullptr || !child->memory) {
    delete thread;
    delete child;
    return thread == nullptr ? -EAGAIN : -ENOMEM;
  }
  Inherit(*child, parent);
  child->exit_signal = static_cast<int>(flags & CSIGNAL);
  SetParent(*child, &parent);
  AddProcess(*child);

  Ref<UserStack> stack = ProgramThread::Current().stack();
  child->first_stack = parent.first_stack;
  if (!shares_memory) {
    child->first_stack = StackIn(*child->memory, parent.first_stack);
    const bool is_first = stack.get() == parent.first_stack.get();
    stack = is_first ? child->first_stack : StackIn(*child->memory, stack);
  }
  const ThreadSignals& signals = CurrentThread().signals;
  thread->thread().signals.alternate_stack = signals.alternate_stack;
  thread->thread().signals.handler_stack = signals.handler_stack;
  thread->thread().signals.disarms_alternate_stack = signals.disarms_alternate_stack;
  // A child with a stack of its own may have it within a frame of its parent's, and use the others.
  const bool borrows = shares_memory || arguments.stack_pointer != 0;
  if (arguments.stack_pointer == 0) {
    arguments.stack_pointer = ProgramThread::Current().stack_pointer();
  }
  thread->Start(
      {arguments.function, arguments.argument, arguments.stack_pointer, arguments.thread_pointer},
      std::move(stack), borrows);
  if (SoftLimit(RLIMIT_CPU) != kUnlimited) {
    const ActingAs limited(*child);
    EnforceCpuLimit();
  }
  if ((flags & CLONE_VFORK) != 0) WaitForExec(*child);
  return id;
}

}  // namespace

// The caller's stack may be unwound, so no signal handler runs after this call.
DIRECT_CALL(clone_process, (int flags, UserAddress address)) {
  const long arguments[] = {flags, static_cast<long>(address), 0, 0, 0, 0};
  return RunCall(*current_task, Handle<Clone>, "clone", arguments);
}

// Whether each change to the memory that the caller has inherited makes its switches slower.
DIRECT_CALL(prefers_new_pages, ()) {
  AddressSpace& memory = *Self().memory;
  return memory.image().has_mirrors() && memory.residence().instance->spaces > 1 ? 1 : 0;
}

}  // namespace kernel
