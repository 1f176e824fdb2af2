// The input side of Linux's line discipline, as termios(3) describes it: translation, editing,
// echo, and the keys that send signals or stop the output. It knows nothing of processes or
// waiting.

#ifndef BACKTAB_KERNEL_SHARED_TTY_LINE_DISCIPLINE_H_
#define BACKTAB_KERNEL_SHARED_TTY_LINE_DISCIPLINE_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "fd/io_vector.h"
#include "process/terminal.h"
#include "shared/tty/output_queue.h"

namespace kernel {

class LineDiscipline {
 public:
  // The longest line, without its end, and the most that waits for a reader.
  static constexpr size_t kCapacity = 4095;

  const Termios& settings() const { return settings_; }
  void ChangeSettings(const Termios& settings);
  bool HasLocalFlag(uint32_t flag) const { return (settings_.local_flags & flag) != 0; }
  bool canonical() const { return HasLocalFlag(ICANON); }

  OutputQueue& output() { return output_; }
  // tcflow. The start key does not undo it.
  void SuspendOutput(bool suspends);

  // Whether Receive may be called. A line that is too long loses keys rather than stop them.
  bool HasRoom() const { return input_.size() < kCapacity || (canonical() && complete_ == 0); }
  // Takes keys while it has room, up to one that sends a signal, and returns how many. `signal` is
  // that signal, or 0.
  size_t Receive(ConstBytes keys, int& signal);

  // Whether Read would return a line, an end of file, or in raw mode at least this many bytes.
  bool HasInput(size_t least = 1) const {
    return canonical() ? complete_ > 0 : input_.size() >= least;
  }
  // FIONREAD.
  size_t ReadableBytes() const;
  // Moves at most one line, or in raw mode whatever there is.
  void Read(IoVector& vector);

  // Makes the line that is being edited readable as it is.
  void CompleteLine();
  void DiscardInput();

 private:
  struct Cell {
    uint8_t byte;
    bool ends_line;

    // The end-of-file key leaves a line's end that is not read.
    bool is_hidden() const { return ends_line && byte == 0; }
  };

  enum class Extent : uint8_t { kCharacter, kWord, kLine };

  bool HasInputFlag(uint32_t flag) const { return (settings_.input_flags & flag) != 0; }
  // Whether the byte is the control character of that index, and that is not disabled.
  bool Is(uint8_t byte, int index) const {
    return byte != 0 && byte == settings_.control_characters[index];
  }

  int ReceiveKey(uint8_t key);
  bool ControlFlow(uint8_t key);
  void Interrupt(uint8_t key);
  void RestartOutput();
  bool Edit(uint8_t key);
  void Insert(uint8_t key, bool ends_line = false);
  void EndLine(uint8_t byte);
  void Reprint(uint8_t key);

  void Erase(Extent extent, uint8_t key);
  size_t LastCharacter() const;
  void ShowErased(size_t start, Extent extent, uint8_t key);
  unsigned WidthOfTab(size_t position) const;
  unsigned WidthOf(uint8_t byte) const;
  void FinishErasing();
  void Echo(uint8_t byte);

  Termios settings_ = InitialTermios();
  OutputQueue output_{settings_};
  Vector<Cell> input_;
  // In canonical mode: the cells of complete lines. The line that is being edited follows.
  size_t complete_ = 0;
  // The size of the output before the present call of Receive.
  size_t earlier_output_ = 0;
  bool next_is_literal_ = false;
  // ECHOPRT has printed a backslash, and owes a slash.
  bool erasing_ = false;
  bool suspended_ = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_LINE_DISCIPLINE_H_
