#include "shared/tty/line_discipline.h"

#include <algorithm>
#include <csignal>
#include <utility>

namespace kernel {
namespace {

bool IsPartOfWord(uint8_t byte) {
  return IsUpperCase(byte) || IsLowerCase(byte) || (byte >= '0' && byte <= '9') || byte == '_';
}

}  // namespace

void LineDiscipline::ChangeSettings(const Termios& settings) {
  const Termios before = std::exchange(settings_, settings);
  if (((before.local_flags ^ settings.local_flags) & ICANON) != 0) {
    for (Cell& cell : input_) cell.ends_line = false;
    complete_ = 0;
    next_is_literal_ = erasing_ = false;
    CompleteLine();
  }
  if ((before.input_flags & ~settings.input_flags & IXON) != 0) RestartOutput();
}

void LineDiscipline::SuspendOutput(bool suspends) {
  if (suspends) {
    output_.Stop();
  } else if (suspended_) {
    output_.Start();
  }
  suspended_ = suspends;
}

size_t LineDiscipline::Receive(ConstBytes keys, int& signal) {
  earlier_output_ = output_.size();
  signal = 0;
  size_t count = 0;
  while (count < keys.size() && signal == 0 && HasRoom()) {
    // One cell beyond the capacity is for the line's end.
    if (input_.size() > kCapacity) input_.pop_back();
    signal = ReceiveKey(keys[count++]);
  }
  return count;
}

int LineDiscipline::ReceiveKey(uint8_t key) {
  if (HasInputFlag(ISTRIP)) key &= 0x7f;
  if (HasInputFlag(IUCLC) && HasLocalFlag(IEXTEN) && IsUpperCase(key)) key += 'a' - 'A';
  if (std::exchange(next_is_literal_, false)) {
    Insert(key);
    return 0;
  }
  if (ControlFlow(key)) return 0;
  const int signal = Is(key, VINTR)   ? SIGINT
                     : Is(key, VQUIT) ? SIGQUIT
                     : Is(key, VSUSP) ? SIGTSTP
                                      : 0;
  if (signal != 0 && HasLocalFlag(ISIG)) {
    Interrupt(key);
    return signal;
  }

  const bool is_return = key == '\r';
  if (is_return && HasInputFlag(IGNCR)) return 0;
  if (is_return && HasInputFlag(ICRNL)) {
    key = '\n';
  } else if (key == '\n' && HasInputFlag(INLCR)) {
    key = '\r';
  }
  if (canonical()) {
    if (!Edit(key)) Insert(key);
  } else if (is_return && key == '\n') {
    // Ctrl-J itself is echoed like any control character.
    if (HasLocalFlag(ECHO)) output_.Put(key);
    input_.push_back({key, false});
  } else {
    Insert(key);
  }
  return 0;
}

// Returns whether the key was for flow control alone.
bool LineDiscipline::ControlFlow(uint8_t key) {
  if (!HasInputFlag(IXON)) return false;
  if (Is(key, VSTART)) {
    RestartOutput();
  } else if (Is(key, VSTOP)) {
    output_.Stop();
  } else {
    if (HasInputFlag(IXANY)) RestartOutput();
    return false;
  }
  return true;
}

void LineDiscipline::RestartOutput() {
  if (!suspended_) output_.Start();
}

void LineDiscipline::Interrupt(uint8_t key) {
  if (!HasLocalFlag(NOFLSH)) {
    DiscardInput();
    // On Linux, as much as the other side's own buffer holds has left already.
    output_.Truncate(std::min({earlier_output_, output_.available().size(), kCapacity}));
  }
  if (HasInputFlag(IXON)) RestartOutput();
  if (HasLocalFlag(ECHO)) Echo(key);
}

// Returns false for a key that has no meaning in canonical mode.
bool LineDiscipline::Edit(uint8_t key) {
  const bool extended = HasLocalFlag(IEXTEN);
  if (Is(key, VERASE)) {
    Erase(Extent::kCharacter, key);
  } else if (extended && Is(key, VWERASE)) {
    Erase(Extent::kWord, key);
  } else if (Is(key, VKILL)) {
    Erase(Extent::kLine, key);
  } else if (extended && Is(key, VLNEXT)) {
    next_is_literal_ = true;
    FinishErasing();
    if (HasLocalFlag(ECHO) && HasLocalFlag(ECHOCTL)) {
      output_.Put('^');
      output_.Put('\b');
    }
  } else if (extended && HasLocalFlag(ECHO) && Is(key, VREPRINT)) {
    Reprint(key);
  } else if (key == '\n') {
    if (HasLocalFlag(ECHO | ECHONL)) output_.Put(key);
    EndLine(key);
  } else if (Is(key, VEOF)) {
    EndLine(0);
  } else if (Is(key, VEOL) || (extended && Is(key, VEOL2))) {
    Insert(key, true);
  } else {
    return false;
  }
  return true;
}

void LineDiscipline::Insert(uint8_t key, bool ends_line) {
  if (HasLocalFlag(ECHO)) {
    if (!ends_line) FinishErasing();
    if (input_.size() == complete_) output_.BeginLine();
    Echo(key);
  }
  if (key == 0xff && HasInputFlag(PARMRK) && input_.size() < kCapacity)
    input_.push_back({key, false});
  if (ends_line) return EndLine(key);
  input_.push_back({key, false});
}

void LineDiscipline::EndLine(uint8_t byte) {
  input_.push_back({byte, true});
  complete_ = input_.size();
}

void LineDiscipline::CompleteLine() {
  if (!canonical() || input_.size() == complete_) return;
  input_.back().ends_line = true;
  complete_ = input_.size();
}

void LineDiscipline::Reprint(uint8_t key) {
  FinishErasing();
  Echo(key);
  output_.Put('\n');
  for (size_t i = complete_; i < input_.size(); ++i) Echo(input_[i].byte);
}

void LineDiscipline::Erase(Extent extent, uint8_t key) {
  if (input_.size() == complete_) return;
  constexpr uint32_t kVisualKill = ECHO | ECHOE | ECHOK | ECHOKE;
  if (extent == Extent::kLine && (settings_.local_flags & kVisualKill) != kVisualKill) {
    input_.resize(complete_);
    if (!HasLocalFlag(ECHO)) return;
    FinishErasing();
    Echo(key);
    if (HasLocalFlag(ECHOK)) output_.Put('\n');
    return;
  }
  bool in_word = false;
  while (input_.size() > complete_) {
    const size_t start = LastCharacter();
    const uint8_t first = input_[start].byte;
    if (IsContinuation(settings_, first)) break;
    if (extent == Extent::kWord && std::exchange(in_word, IsPartOfWord(first)) && !in_word) break;
    if (HasLocalFlag(ECHO)) ShowErased(start, extent, key);
    input_.resize(start);
    if (extent == Extent::kCharacter) break;
  }
  if (input_.size() == complete_) FinishErasing();
}

// Where the last character of the line begins.
size_t LineDiscipline::LastCharacter() const {
  size_t start = input_.size() - 1;
  while (start > complete_ && IsContinuation(settings_, input_[start].byte)) --start;
  return start;
}

void LineDiscipline::ShowErased(size_t start, Extent extent, uint8_t key) {
  const uint8_t first = input_[start].byte;
  if (HasLocalFlag(ECHOPRT)) {
    if (!std::exchange(erasing_, true)) output_.Put('\\');
    for (size_t i = start; i < input_.size(); ++i) Echo(input_[i].byte);
  } else if (extent == Extent::kCharacter && !HasLocalFlag(ECHOE)) {
    Echo(key);
  } else if (first == '\t') {
    for (unsigned left = WidthOfTab(start); left > 0; --left) output_.PutRaw('\b', -1);
  } else {
    for (unsigned left = WidthOf(first); left > 0; --left) {
      for (const uint8_t byte : {'\b', ' ', '\b'}) output_.Put(byte);
    }
  }
}

unsigned LineDiscipline::WidthOfTab(size_t position) const {
  unsigned column = output_.line_column();
  for (size_t i = complete_; i < position; ++i) {
    column = input_[i].byte == '\t' ? 0 : column + WidthOf(input_[i].byte);
  }
  return 8 - column % 8;
}

// The columns that the echo of a byte other than a tab takes.
unsigned LineDiscipline::WidthOf(uint8_t byte) const {
  if (IsControlCharacter(byte)) return HasLocalFlag(ECHOCTL) ? 2 : 0;
  return IsContinuation(settings_, byte) ? 0 : 1;
}

void LineDiscipline::FinishErasing() {
  if (HasLocalFlag(ECHO) && std::exchange(erasing_, false)) output_.Put('/');
}

void LineDiscipline::Echo(uint8_t byte) {
  if (!HasLocalFlag(ECHOCTL) || !IsControlCharacter(byte) || byte == '\t') return output_.Put(byte);
  output_.PutRaw('^', 1);
  output_.PutRaw(byte ^ 0x40, 1);
}

size_t LineDiscipline::ReadableBytes() const {
  if (!canonical()) return input_.size();
  const auto lines = std::span(input_).first(complete_);
  return std::count_if(lines.begin(), lines.end(), [](Cell cell) { return !cell.is_hidden(); });
}

void LineDiscipline::Read(IoVector& vector) {
  const size_t end = canonical() ? complete_ : input_.size();
  uint8_t bytes[kCapacity + 1];
  size_t size = 0;
  size_t taken = 0;
  // A hidden end goes with the bytes before it, or the next read would see an end of file.
  while (taken < end && (size < vector.remaining() || input_[taken].is_hidden())) {
    const Cell cell = input_[taken++];
    if (!cell.is_hidden()) bytes[size++] = cell.byte;
    if (cell.ends_line) break;
  }
  vector.CopyOut({bytes, size});
  input_.erase(input_.begin(), input_.begin() + static_cast<ptrdiff_t>(taken));
  if (canonical()) complete_ -= taken;
}

void LineDiscipline::DiscardInput() {
  input_.clear();
  complete_ = 0;
  next_is_literal_ = erasing_ = false;
}

}  // namespace kernel
