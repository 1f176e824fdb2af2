#include "shared/tty/sessions.h"

#include <algorithm>
#include <csignal>

#include "shared/process/shared_process.h"
#include "shared/tty/terminal.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

// A terminal that has hung up stays here until its session's leader ends or takes another.
constinit Vector<Ref<Terminal>> controlling;

Terminal* TerminalOf(int session) {
  for (const Ref<Terminal>& terminal : controlling) {
    if (terminal->session == session) return terminal.get();
  }
  return nullptr;
}

// May destroy the terminal.
void Release(Terminal& terminal) {
  terminal.session = terminal.foreground_group = 0;
  std::erase_if(controlling, [](const Ref<Terminal>& each) { return each->session == 0; });
}

bool IsLeader(const Process& process) { return process.id == process.session; }

}  // namespace

Terminal* ControllingTerminal() {
  const SharedProcess& process = Self();
  if (process.session_without_terminal == process.session) return nullptr;
  Terminal* const terminal = TerminalOf(process.session);
  return terminal != nullptr && !terminal->hung_up() ? terminal : nullptr;
}

long TakeTerminal(Terminal& terminal, bool is_readable) {
  const Process& process = CurrentProcess();
  if (!IsLeader(process)) return -EPERM;
  if (terminal.session == process.session) return 0;
  if (ControllingTerminal() != nullptr || terminal.session != 0 || !is_readable) return -EPERM;
  if (Terminal* const lost = TerminalOf(process.session)) Release(*lost);
  terminal.session = process.session;
  terminal.foreground_group = process.group;
  controlling.emplace_back(&terminal);
  return 0;
}

long GiveUpTerminal(Terminal& terminal) {
  if (ControllingTerminal() != &terminal) return -ENOTTY;
  SharedProcess& process = Self();
  if (IsLeader(process)) {
    terminal.SignalForeground(SIGHUP);
    terminal.SignalForeground(SIGCONT);
    Release(terminal);
  } else {
    process.session_without_terminal = process.session;
  }
  return 0;
}

long SetForeground(Terminal& terminal, User<int> address) {
  const long allowed = CheckForeground(terminal, SIGTTOU);
  RETURN_IF_ERROR(allowed == -EIO ? -ENOTTY : allowed);
  int group = 0;
  RETURN_IF_ERROR(address.Read(group));
  if (group < 0) return -EINVAL;
  if (ControllingTerminal() != &terminal) return -ENOTTY;
  // Linux also accepts the id of a process that has not made its group yet.
  for (const Process* const process : Processes()) {
    if (process->group != group && process->id != group) continue;
    if (process->session != terminal.session) return -EPERM;
    terminal.foreground_group = group;
    return 0;
  }
  return -ESRCH;
}

long CheckForeground(const Terminal& terminal, int signal) {
  const int group = CurrentProcess().group;
  if (terminal.foreground_group == group || ControllingTerminal() != &terminal) return 0;
  if (((Signals().ignored | CurrentThread().signals.mask) & SetOf(signal)) != 0) {
    return signal == SIGTTIN ? -EIO : 0;
  }
  if (IsOrphanedGroup(group)) return -EIO;
  SignalGroup(group, {.number = signal, .code = SI_KERNEL});
  return kRestart;
}

void SignalHangUp(const Terminal& terminal) {
  Process* const leader = terminal.session != 0 ? FindProcess(terminal.session) : nullptr;
  if (leader == nullptr) return;
  const ActingAs receiver(*leader);
  for (const int number : {SIGHUP, SIGCONT})
    SendSignal(nullptr, {.number = number, .code = SI_KERNEL});
}

void LeaveTerminal(const Process& process) {
  Terminal* const terminal = IsLeader(process) ? TerminalOf(process.session) : nullptr;
  if (terminal == nullptr) return;
  // The first process stands for a command of the user's shell, whose end hangs nothing up. A
  // daemon would otherwise get SIGHUP before it has called setsid.
  if (process.id != kFirstProcessId) terminal->SignalForeground(SIGHUP);
  if (terminal->hung_up()) terminal->SignalForeground(SIGCONT);
  Release(*terminal);
}

}  // namespace kernel
