#include "shared/tty/outside.h"

#include <algorithm>
#include <csignal>

#include "host/outside.h"
#include "host/streams.h"
#include "process/process.h"
#include "shared/process/listing.h"
#include "shared/tty/console.h"
#include "shared/tty/devices.h"
#include "shared/tty/sessions.h"
#include "signal/outside.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

// Null unless the host offers one.
constinit Console* console = nullptr;

// SIGINT stands for Ctrl-C. Once the first process has ended, the node is its daemons.
void Deliver(int number) {
  const SignalInfo info = {.number = number, .code = SI_USER};
  const Process* const first = FindProcess(kFirstProcessId);
  if (number == SIGINT && first != nullptr) {
    const int foreground = console != nullptr ? console->foreground_group : 0;
    SignalGroup(foreground != 0 ? foreground : first->group, info);
    return;
  }
  for (Process* const process : Processes()) {
    if (first != nullptr ? process != first : process->parent_id != kInitProcessId) continue;
    const ActingAs receiver(*process);
    SendSignal(nullptr, info);
  }
}

void Receive(host::OutsideEvent event) {
  switch (event.kind()) {
    case host::OutsideEvent::kWindowSize:
      if (console == nullptr) console = new Console;
      return console->Resize({event.rows(), event.columns(), 0, 0});
    case host::OutsideEvent::kRawTerminal:
      return console->TakeOver();
    case host::OutsideEvent::kListProcesses:
      return host::WriteFully(host::Stream::kAnswer, ListProcesses());
    default:
      return Deliver(event.kind());
  }
}

// Processes that wait for each other may be waiting to be ended from outside. Only threads that all
// wait for locks and the like are a deadlock.
bool ExpectsSignal() {
  if (CurrentThread().linked() && !current_task->blocked) return false;
  bool waits_for_more = false;
  for (Process* const process : Processes()) {
    const bool has_handler = (process->signals.handled & kUsualOutsideSignals) != 0;
    for (const Thread& thread : process->threads) {
      if (!thread.task.blocked) return false;
      const WaitKind kind = WaitKindOf(thread.task);
      waits_for_more |= kind == WaitKind::kOther || (kind == WaitKind::kFutex && has_handler);
    }
  }
  return waits_for_more;
}

constexpr host::OutsideListener kListener = {Receive, ExpectsSignal};

void AttachConsole(Entry& entry) {
  Ref<File> file;
  console->Open(entry, O_RDWR, file);
  TakeTerminal(*console, true);
  for (const auto stream : {host::Stream::kInput, host::Stream::kOutput, host::Stream::kError}) {
    if (host::IsTerminal(stream)) Descriptors().Replace(static_cast<int>(stream), file, false);
  }
}

}  // namespace

void StartTerminals() {
  // After the claim, the host takes a request for this stream as one for Stream::kAnswer.
  host::RoomIn(host::Stream::kError);
  host::ClaimOutside(host::kAllOutsideSignals, kListener);
  host::TakeOutsideEvents();
  call_hooks.poll_outside = host::PollOutside;
  const Ref<Entry> entry = AddTerminalDevices(console);
  if (entry) AttachConsole(*entry);
}

void RequestRawTerminal() {
  host::ClaimOutside(host::kAllOutsideSignals | host::kRawTerminalClaim, kListener);
}

// All signals are claimed from the start.
void AcceptOutsideSignals() {}
void AcceptBlockedOutsideSignals() {}

}  // namespace kernel
