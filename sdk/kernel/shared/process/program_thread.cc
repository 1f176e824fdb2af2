#include "shared/process/program_thread.h"

#include <algorithm>

#include "fd/io_vector.h"
#include "host/instances.h"
#include "process/placement.h"
#include "procfs/text.h"
#include "shared/process/ending.h"
#include "shared/process/init.h"
#include "system_call.h"
#include "thread/interface.h"
#include "thread/preemption.h"
#include "thread/reports.h"
#include "wait/threading.h"

namespace kernel {
namespace {

// Pages that a thread does not touch take no memory.
constexpr size_t kKernelStackSize = 60 << 10;

constinit thread_local ProgramThread* current = nullptr;
constinit size_t thread_total = 0;
// The one whose program has run last.
constinit int last_process = 0;

// More of the engine's stack than any system call needs.
constexpr int kProbedFrames = 512;

// A thread that has returned from this much of its stack is probed again on its next way down.
constexpr size_t kProbeRange = 128 << 10;

[[gnu::noinline]] void Recurse(int frames) {
  [[maybe_unused]] static constinit volatile int returns = 0;
  if (frames > 0) Recurse(frames - 1);
  returns = frames;
}

void AppendTitle(String& text, const Thread& thread) {
  if (thread.id != thread.process.id) {
    text += "thread ";
    AppendNumber(text, thread.id);
    text += " of ";
  }
  text += "process ";
  AppendNumber(text, thread.process.id);
  text += " (";
  text += ThreadName(thread);
  text += ")";
}

// The host looks for the trap's cause in the process's memory.
host::InstanceId TrappedInstance() {
  Self().memory->Activate();
  return Self().memory->instance();
}

// A shell prints no more than the signal, and a stack is all that there is of a core dump.
void ReportTrap() {
  String text;
  AppendTitle(text, CurrentThread());
  text += " trapped: ";
  {
    const Unlocked unlocked;
    text += host::DescribeTrap(TrappedInstance());
  }
  text += "\n";
  const Ref<File> file = GetFile(2);
  IoVector vector(Bytes(reinterpret_cast<uint8_t*>(text.data()), text.size()));
  if (file && file->writable()) file->Write(vector);
}

}  // namespace

ProgramThread* ProgramThread::Create(SharedProcess& process, int id) {
  if (thread_total >= std::min<uint64_t>(kMostThreads, SoftLimit(RLIMIT_NPROC))) return nullptr;
  Buffer kernel_stack(kKernelStackSize);
  return kernel_stack ? new ProgramThread(process, id, std::move(kernel_stack)) : nullptr;
}

ProgramThread& ProgramThread::Current() { return *current; }

ProgramThread::ProgramThread(SharedProcess& process, int id, Buffer kernel_stack)
    : ThreadStart{nullptr, storage_, Run},
      thread_(process, task_, id),
      kernel_stack_(std::move(kernel_stack)) {
  uint8_t* const end = kernel_stack_.data() + kernel_stack_.size();
  // Stacks that all begin at the same offset in a page compete for a few sets of the CPU's cache.
  stack_top = end - reinterpret_cast<uintptr_t>(end) % 16 - id % 32 * 128;
  ++thread_total;
}

ProgramThread::~ProgramThread() { --thread_total; }

void ProgramThread::Start(const ProgramEntry& entry, Ref<UserStack> stack, bool borrows_stack) {
  entry_ = entry;
  stack_ = std::move(stack);
  borrows_stack_ = borrows_stack;
  AddThread(thread_);
  // Its creator may have been told to stop or end during this call.
  const Task& creator = *current_task;
  if (&thread_.process == &CurrentProcess()) {
    task_.killed = task_.interrupted = creator.killed;
    task_.stopped = creator.stopped;
  }
  StartTask(task_, *this);
}

void ProgramThread::Restart(const ProgramEntry& entry, Ref<UserStack> stack) {
  entry_ = entry;
  stack_ = std::move(stack);
  borrows_stack_ = false;
  restarts_ = true;
  trap_signal_ = 0;
}

void ProgramThread::EnterFromProgram(UserAddress stack_pointer) {
  // The engine's stack must run out in the program, where that ends only the process. The program's
  // own stack tells when a recursion has gone deeper.
  if (stack_pointer < probed_at_) Recurse(kProbedFrames);
  if (stack_pointer - probed_at_ > kProbeRange) probed_at_ = stack_pointer;
  place_ = Place::kKernel;
  const UserAddress previous = std::exchange(stack_pointer_, stack_pointer);
  if (!stack_ || stack_->is_all_live) return;
  const auto is_own = [this](UserAddress pointer) {
    return stack_->Contains(pointer) && !thread_.signals.handler_stack.Contains(pointer);
  };
  // On its way to a handler's stack, the gate has added frames below those of the previous call.
  if (!is_own(stack_pointer) && is_own(previous)) {
    stack_->pointer -= std::min(kPageSize, stack_->pointer - stack_->low);
  }
  if (!stack_->Contains(stack_pointer)) return;
  // The stack of a child or of a signal handler may lie in a frame, and the frames below it live
  // on.
  const bool is_inner = borrows_stack_ || thread_.signals.handler_stack.Contains(stack_pointer);
  stack_->pointer = is_inner ? std::min(stack_->pointer, stack_pointer) : stack_pointer;
}

void ProgramThread::ReturnToProgram() {
  if (!restarts_ && PrepareToRun()) return;
  place_ = Place::kStarting;
  __builtin_trap();
}

bool ProgramThread::PrepareToRun() {
  if (task_.stopped) WaitWhileStopped();
  if (task_.killed) return false;
  if (Self().memory->Activate()) {
    if (std::exchange(last_process, ProcessId()) != ProcessId()) {
      // Otherwise the rest of another process's slice could be shorter than the switch was.
      RestartTimeSlice();
      // The other process may have truncated a mapped file.
      ForgetRights();
    }
    place_ = Place::kProgram;
    return true;
  }
  // As by Linux's out-of-memory killer.
  EnterKernel();
  EndProcess({CLD_KILLED, SIGKILL});
  LeaveKernel();
  return false;
}

void ProgramThread::WaitWhileStopped() {
  // Other threads may run, and stop the process again, when the lock is released.
  while (task_.stopped) {
    EnterKernel();
    while (task_.stopped) Block(kNever, "SIGCONT", Interruptible::kNo);
    LeaveKernel();
  }
}

void ProgramThread::RunProgram() {
  restarts_ = false;
  if (!PrepareToRun()) return;
  host::CatchNextTrap();
  host::Enter(Self().memory->instance(), entry_.function, entry_.argument, entry_.stack_pointer,
              entry_.thread_pointer);
}

void ProgramThread::HandleTrap() {
  const int number = trap_signal_ != 0 ? trap_signal_ : host::SignalOfTrap();
  if (Self().state == SharedProcess::State::kEnding) return;
  // The other threads must not run on while the report is made.
  EndProcess({CLD_KILLED, number});
  if (ProcessId() == kFirstProcessId) {
    host::KeepTrap(TrappedInstance());
    NoteTrapOfFirstProcess();
  } else {
    ReportTrap();
  }
}

void ProgramThread::Run(ThreadStart* start) {
  auto* const self = static_cast<ProgramThread*>(start);
  current = self;
  Become(self->thread_);
  const Place place = std::exchange(self->place_, Place::kKernel);
  if (place == Place::kKernel) {
    // The kernel's state may be broken.
    host::KeepTrap(host::kKernelInstance);
    host::EndWithKeptTrap();
  }
  if (place == Place::kStarting) self->RunProgram();
  self->place_ = Place::kKernel;
  EnterKernel();
  if (place == Place::kProgram) self->HandleTrap();
  self->stack_ = nullptr;
  EndThread();
  // Nothing after this lets another thread run, so the stack can be freed while it is in use.
  LeaveTask();
  delete self;
}

UserAddress UserStackPointer() { return current->stack_pointer(); }

void KeepWholeStack() {
  if (const Ref<UserStack>& stack = current->stack()) {
    stack->is_all_live = true;
    stack->pointer = stack->low;
  }
}

void PrepareTrap(int number) { current->set_trap_signal(number); }

SYSTEM_CALL(clone_thread, (User<CloneArguments> address)) {
  CloneArguments arguments{};
  RETURN_IF_ERROR(address.Read(arguments));
  const int id = NewThreadId();
  RETURN_IF_ERROR(User<int>(arguments.id_word).Write(id));
  ProgramThread* const created = ProgramThread::Create(Self(), id);
  if (created == nullptr) return -EAGAIN;
  created->thread().exit_word = arguments.exit_word;
  const uintptr_t top = arguments.stack_top;
  created->Start({reinterpret_cast<uintptr_t>(arguments.function),
                  reinterpret_cast<uintptr_t>(arguments.argument), top, arguments.thread_pointer},
                 MakeRef<UserStack>(*Self().memory, arguments.stack_low, top, top), false);
  return id;
}

// The signal that is ending a thread's process, or 0. The simulator reports crashes.
HOST_EXPORT("backtab:thread-signal") int backtab_thread_signal(int number) {
  const Thread* const thread = FindHostThread(number);
  if (thread == nullptr) return 0;
  const SharedProcess& process = Shared(thread->process);
  const bool is_ending = process.state == SharedProcess::State::kEnding;
  return is_ending && process.event.code == CLD_KILLED ? process.event.status : 0;
}

// How the host's messages name a thread; null for those of the kernel.
HOST_EXPORT("backtab:thread-title") const char* backtab_thread_title(int number) {
  static constinit char title[80] = {};
  const Thread* const thread = FindHostThread(number);
  if (thread == nullptr) return nullptr;
  String text;
  AppendTitle(text, *thread);
  title[text.copy(title, sizeof title - 1)] = '\0';
  return title;
}

}  // namespace kernel
