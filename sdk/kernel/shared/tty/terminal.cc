#include "shared/tty/terminal.h"

#include <algorithm>
#include <csignal>
#include <cstring>

#include "fs/path_file.h"
#include "host/clock.h"
#include "process/identity.h"
#include "shared/tty/sessions.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {

// An open file of the programs' side.
class TerminalFile final : public PathFile, private Waiter {
 public:
  TerminalFile(Entry& entry, int flags, Terminal& terminal)
      : PathFile(entry, flags), Waiter(PassOn, kAllEvents), terminal_(&terminal) {
    terminal.files_.Add(*this);
    ++terminal.open_files_;
    terminal.Changed();
  }

  ~TerminalFile() override {
    Waiter::Unlink();
    --terminal_->open_files_;
    terminal_->Changed();
  }

  long Read(IoVector& vector) override { return terminal_->Read(*this, vector); }
  long Write(IoVector& vector) override { return terminal_->Write(*this, vector); }
  bool CanPoll() const override { return true; }
  Events Readiness(Events interest) override { return terminal_->Readiness(interest); }

  long Ioctl(uint32_t request, UserAddress argument) override {
    if (terminal_->hung_up()) return request == TIOCSPGRP ? -ENOTTY : -EIO;
    if ((request == TIOCGPGRP || request == TIOCGSID) && ControllingTerminal() != terminal_.get()) {
      return -ENOTTY;
    }
    if (request == TIOCSCTTY) return TakeTerminal(*terminal_, readable());
    return terminal_->Ioctl(request, argument);
  }

 private:
  static bool PassOn(Waiter& waiter, Events events) {
    static_cast<TerminalFile&>(waiter).waiters().Notify(events);
    return false;
  }

  Ref<Terminal> terminal_;
};

long Terminal::Open(Entry& entry, int flags, Ref<File>& file) {
  if (hung_up_) return -EIO;
  if (exclusive_) return -EBUSY;
  file = MakeRef<TerminalFile>(entry, flags, *this);
  return 0;
}

void Terminal::Update() {
  size_t taken = 0;
  while (taken < waiting_keys_.size() && discipline_.HasRoom()) {
    int signal = 0;
    taken += discipline_.Receive(ConstBytes(waiting_keys_).subspan(taken), signal);
    // The first process cannot be stopped, and nothing would continue the rest of its group.
    const bool is_unattended = signal == SIGTSTP && foreground_group == kFirstProcessId;
    if (signal != 0 && !is_unattended) SignalForeground(signal);
  }
  waiting_keys_.erase(waiting_keys_.begin(), waiting_keys_.begin() + static_cast<ptrdiff_t>(taken));
  if (keys_ended_ && waiting_keys_.empty()) discipline_.CompleteLine();
  Changed();
  files_.Notify(kWritable | (taken > 0 || keys_ended_ ? kReadable : 0));
}

void Terminal::HangUp() {
  hung_up_ = true;
  SignalHangUp(*this);
  files_.Notify(kReadable | kWritable | POLLERR | POLLHUP);
}

void Terminal::SignalForeground(int number) const {
  if (foreground_group != 0) SignalGroup(foreground_group, {.number = number, .code = SI_KERNEL});
}

void Terminal::Resize(const winsize& size) {
  if (std::memcmp(&size, &window_, sizeof size) == 0) return;
  window_ = size;
  SignalForeground(SIGWINCH);
}

long Terminal::Read(File& file, IoVector& vector) {
  if (hung_up_ || vector.remaining() == 0) return 0;
  RETURN_IF_ERROR(CheckForeground(*this, SIGTTIN));
  NoteInteraction();

  // As on Linux, a read keeps the VMIN and VTIME that it began with.
  const bool is_raw = !discipline_.canonical();
  const size_t least = is_raw ? discipline_.settings().control_characters[VMIN] : 0;
  const Nanoseconds patience = discipline_.settings().control_characters[VTIME] * kSecond / 10;
  Nanoseconds deadline = is_raw && least == 0 ? host::Now() + patience : kNever;
  for (;;) {
    if (discipline_.HasInput()) {
      discipline_.Read(vector);
      if (!waiting_keys_.empty()) Update();
      if (vector.done() >= least || vector.remaining() == 0) break;
      if (patience > 0) deadline = host::Now() + patience;
      continue;
    }
    if (hung_up_) return vector.DoneOr(-EIO);
    if (keys_ended_ || (deadline != kNever && deadline <= host::Now())) break;
    const long result = file.WaitFor(kReadable, "input from a terminal", deadline);
    if (result < 0 && result != -ETIMEDOUT) return vector.DoneOr(result);
    // The process may have been stopped meanwhile, and continued in the background.
    if (vector.done() == 0) RETURN_IF_ERROR(CheckForeground(*this, SIGTTIN));
  }
  return vector.DoneOr(0);
}

long Terminal::Write(File& file, IoVector& vector) {
  if (discipline_.HasLocalFlag(TOSTOP)) RETURN_IF_ERROR(CheckForeground(*this, SIGTTOU));
  long result = hung_up_ ? -EIO : 0;
  while (vector.remaining() > 0 && result >= 0) {
    result = WriteSome(vector);
    if (result == 0) result = file.WaitFor(kWritable, "room in a terminal");
  }
  return vector.DoneOr(result);
}

// Returns how many bytes it has taken, or a negative errno.
long Terminal::WriteSome(IoVector& vector) {
  const long limit = hung_up_ ? -EIO : OutputLimit();
  RETURN_IF_ERROR(limit);
  OutputQueue& output = discipline_.output();
  const auto has_room = [&] {
    return !output.stopped() && output.size() < static_cast<size_t>(limit);
  };
  long total = 0;
  while (vector.remaining() > 0 && has_room()) {
    uint8_t bytes[1024];
    const size_t size = vector.CopyIn(bytes);
    size_t taken = 0;
    while (taken < size && has_room()) output.Put(bytes[taken++]);
    vector.Rewind(size - taken);
    total += static_cast<long>(taken);
  }
  if (total > 0) Changed();
  return total;
}

Events Terminal::Readiness(Events interest) {
  if (hung_up_) return kReadable | kWritable | POLLERR | POLLHUP;
  if ((interest & kReadable) != 0) NoteInteraction();
  const uint8_t* const characters = discipline_.settings().control_characters;
  const size_t least = characters[VTIME] == 0 ? std::max<size_t>(characters[VMIN], 1) : 1;
  Events events = discipline_.HasInput(least) || keys_ended_ ? kReadable : 0;
  if ((interest & kWritable) != 0 && !discipline_.output().stopped()) {
    const long limit = OutputLimit();
    if (limit < 0 || discipline_.output().size() < static_cast<size_t>(limit)) events |= kWritable;
  }
  return events;
}

long Terminal::SetSettings(UserAddress argument, bool discards_input) {
  RETURN_IF_ERROR(CheckForeground(*this, SIGTTOU));
  Termios settings{};
  RETURN_IF_ERROR(User<Termios>(argument).Read(settings));
  NoteInteraction();
  // There is no line whose bytes could have fewer bits, or parity.
  settings.control_flags = (settings.control_flags & ~(CSIZE | PARENB)) | CS8 | CREAD;
  if (discards_input) discipline_.DiscardInput();
  discipline_.ChangeSettings(settings);
  Update();
  if (discipline_.HasInput()) files_.Notify(kReadable);
  return 0;
}

long Terminal::Flush(UserAddress queue) {
  RETURN_IF_ERROR(CheckForeground(*this, SIGTTOU));
  if (queue > TCIOFLUSH) return -EINVAL;
  if (queue != TCOFLUSH) {
    waiting_keys_.clear();
    discipline_.DiscardInput();
  }
  // On Linux, as much as the other side's own buffer holds has left already.
  if (queue != TCIFLUSH) discipline_.output().Truncate(LineDiscipline::kCapacity);
  Update();
  return 0;
}

long Terminal::Flow(UserAddress action) {
  RETURN_IF_ERROR(CheckForeground(*this, SIGTTOU));
  if (action > TCION) return -EINVAL;
  if (action == TCOOFF || action == TCOON) {
    discipline_.SuspendOutput(action == TCOOFF);
  } else {
    const uint8_t key = discipline_.settings().control_characters[action == TCION ? VSTART : VSTOP];
    if (key != 0) discipline_.output().PutRaw(key, 0);
  }
  Update();
  return 0;
}

long Terminal::Ioctl(uint32_t request, UserAddress argument) {
  const User<int> number(argument);
  switch (request) {
    case TCGETS:
      return User<Termios>(argument).Write(discipline_.settings());
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
      return SetSettings(argument, request == TCSETSF);
    case TIOCGWINSZ:
      return User<winsize>(argument).Write(window_);
    case TIOCSWINSZ: {
      winsize size{};
      RETURN_IF_ERROR(User<winsize>(argument).Read(size));
      Resize(size);
      return 0;
    }
    case TIOCGPGRP:
      return number.Write(foreground_group);
    case TIOCGSID:
      return session != 0 ? number.Write(session) : -ENOTTY;
    case TIOCSPGRP:
      NoteInteraction();
      return SetForeground(*this, number);
    case TIOCNOTTY:
      return GiveUpTerminal(*this);
    case FIONREAD:
      NoteInteraction();
      return number.Write(static_cast<int>(discipline_.ReadableBytes()));
    case TIOCOUTQ:
    case TIOCGETD:
      return number.Write(0);
    case TCFLSH:
      return Flush(argument);
    case TCXONC:
      return Flow(argument);
    case TCSBRK:
    case TCSBRKP:
    case TIOCSBRK:
    case TIOCCBRK:
      // As on a pseudo-terminal of Linux, there is nothing to drain, and a break does nothing.
      return CheckForeground(*this, SIGTTOU);
    case TIOCEXCL:
    case TIOCNXCL:
      exclusive_ = request == TIOCEXCL;
      return 0;
    case TIOCSTI:
      return -EIO;
    default:
      return -ENOTTY;
  }
}

}  // namespace kernel
