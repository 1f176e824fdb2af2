#include "shared/process/exec.h"

#include <fcntl.h>

#include <algorithm>

#include "fd/aio_context.h"
#include "fs/path_walk.h"
#include "shared/process/ending.h"
#include "shared/process/executable.h"
#include "system_call.h"
#include "thread/futex.h"

namespace kernel {
namespace {

// Linux's limit, with the NUL.
constexpr size_t kLongestString = 128 << 10;

long ReadStrings(User<UserAddress> list, size_t& space, Vector<String>& strings) {
  for (size_t index = 0; list; ++index) {
    UserAddress address = 0;
    RETURN_IF_ERROR((list + index).Read(address));
    if (address == 0) break;
    const long error = CopyStringIn(strings.emplace_back(), address, kLongestString);
    if (error < 0) return error == -ENAMETOOLONG ? -E2BIG : error;
    const size_t size = strings.back().size() + 1 + sizeof address;
    if (size > space) return -E2BIG;
    space -= size;
  }
  return 0;
}

Ref<Arguments> ToArguments(Command& command) {
  Ref<Arguments> result = MakeRef<Arguments>();
  const auto append = [&](const Vector<String>& strings) {
    for (const String& text : strings) result->strings.append(text.c_str(), text.size() + 1);
    return strings.size();
  };
  result->argument_count = append(command.arguments);
  result->environment_start = result->strings.size();
  result->variable_count = append(command.environment);
  result->path = std::move(command.path);
  return result;
}

// Returns false if the calling thread must end instead.
bool EndOtherThreads(SharedProcess& process) {
  Thread& own = CurrentThread();
  if (own.task.killed) return false;
  for (Thread& thread : process.threads) {
    if (&thread != &own) KillThread(thread);
  }
  while (process.thread_count > 1 && !own.task.killed) {
    process.changes.Wait(kThreadEnded, kNever, "the other threads to end", Interruptible::kNo);
  }
  return !own.task.killed;
}

void ResetThread(Thread& thread) {
  ReleaseRobustFutexes(thread);
  thread.robust_list = thread.exit_word = 0;
  thread.id = ProcessId();
  if (const Ref<ZombieThread> replaced = std::exchange(thread.process.zombie_thread, nullptr)) {
    thread.started = replaced->thread.started;
  }
  thread.named = false;
  thread.signals.alternate_stack = thread.signals.handler_stack = {};
  thread.signals.disarms_alternate_stack = false;
}

// Ignored signals stay so. A pending one whose handler is gone gets its default action.
void ResetSignals(Thread& thread) {
  ProcessSignals& signals = Signals();
  for (SignalAction& action : signals.actions) {
    const bool is_ignored = action.handler == SignalAction::kIgnore;
    action = {};
    if (is_ignored) action.handler = SignalAction::kIgnore;
  }
  signals.ignored |= std::exchange(signals.handled, 0) & kIgnoredByDefault;
  const SignalSet mask = thread.signals.mask;
  SetSignalMask(thread, ~SignalSet{0});
  SetSignalMask(thread, mask);
}

long Execute(int descriptor, UserAddress path, User<UserAddress> arguments,
             User<UserAddress> environment, int flags) {
  if ((flags & ~(AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW)) != 0) return -EINVAL;
  Command command;
  RETURN_IF_ERROR(CopyStringIn(command.path, path, kPathLimit));
  size_t space = ArgumentSpace() - (command.path.size() + 1);
  RETURN_IF_ERROR(ReadStrings(arguments, space, command.arguments));
  RETURN_IF_ERROR(ReadStrings(environment, space, command.environment));
  if (command.arguments.empty()) command.arguments.emplace_back();
  Executable executable;
  RETURN_IF_ERROR(FindExecutable(descriptor, flags, command, executable));
  Ref<AddressSpace> memory = AddressSpace::Create(*executable.image);
  if (!memory) return -ENOMEM;

  SharedProcess& process = Self();
  if (!EndOtherThreads(process)) return -EINTR;
  Thread& thread = CurrentThread();
  ResetThread(thread);
  DeletePosixTimers(process);
  AioContext::DestroyAll();
  process.arguments = ToArguments(command);
  process.executable = std::move(executable.file);
  process.has_called_exec = true;
  process.exit_signal = SIGCHLD;
  const ProgramEntry entry = InstallMemory(process, std::move(memory));
  ProgramThread::Current().Restart(entry, process.first_stack);
  ResetSignals(thread);
  DescriptorTable& table = process.descriptors;
  for (int number = 0; number < table.size(); ++number) {
    if (table.Find(number) != nullptr && table.close_on_exec(number)) table.Close(number);
  }
  ReleaseVforkParent(process);
  return 0;
}

}  // namespace

ProgramEntry InstallMemory(SharedProcess& process, Ref<AddressSpace> memory) {
  const ImageLayout& layout = memory->image().layout();
  const uint32_t top = layout.stack_pointer;
  process.first_stack = MakeRef<UserStack>(*memory, layout.stack_low, top, top);
  process.main_stack = {layout.stack_low, top - layout.stack_low};
  process.arguments_address = 0;
  process.memory = std::move(memory);
  return {layout.main_function, 0, top, layout.thread_pointer};
}

SYSTEM_CALL(execve, (UserAddress path, User<UserAddress> arguments, User<UserAddress> variables)) {
  return Execute(AT_FDCWD, path, arguments, variables, 0);
}

SYSTEM_CALL(execveat, (int descriptor, UserAddress path, User<UserAddress> arguments,
                       User<UserAddress> variables, int flags)) {
  return Execute(descriptor, path, arguments, variables, flags);
}

}  // namespace kernel
