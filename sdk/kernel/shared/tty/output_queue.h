// What a terminal shows, from a write or an echo until the other side takes it: output processing
// (OPOST), the column of the cursor, and flow control.

#ifndef BACKTAB_KERNEL_SHARED_TTY_OUTPUT_QUEUE_H_
#define BACKTAB_KERNEL_SHARED_TTY_OUTPUT_QUEUE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/containers.h"
#include "process/terminal.h"

namespace kernel {

constexpr bool IsControlCharacter(uint8_t byte) { return byte < ' ' || byte == 0x7f; }

// Linux takes the letters of Latin-1 for letters, and with them the first bytes of UTF-8.
constexpr bool IsUpperCase(uint8_t byte) {
  return (byte >= 'A' && byte <= 'Z') || (byte >= 0xc0 && byte <= 0xde && byte != 0xd7);
}
constexpr bool IsLowerCase(uint8_t byte) {
  return (byte >= 'a' && byte <= 'z') || (byte >= 0xdf && byte != 0xf7);
}

// Whether the byte continues a character, as far as the terminal knows.
constexpr bool IsContinuation(const Termios& settings, uint8_t byte) {
  return (settings.input_flags & IUTF8) != 0 && (byte & 0xc0) == 0x80;
}

class OutputQueue {
 public:
  // Writers wait beyond this size, and echoes are dropped beyond twice as much.
  static constexpr size_t kCapacity = 32768;

  explicit OutputQueue(const Termios& settings) : settings_(settings) {}

  size_t size() const { return bytes_.size(); }

  // Adds a byte as the output flags say.
  void Put(uint8_t byte);
  // Adds a byte as it is, which moves the cursor by so many columns.
  void PutRaw(uint8_t byte, int columns);

  // While it is bypassed, Put changes nothing: the other side does that.
  void set_bypassed(bool bypassed) { bypassed_ = bypassed; }

  // The bytes that may be taken: all, or those from before the output was stopped.
  ConstBytes available() const { return ConstBytes(bytes_).first(std::min(size(), released_)); }
  void Drop(size_t count);
  // Keeps at most the first bytes.
  void Truncate(size_t size);

  bool stopped() const { return released_ != kNotStopped; }
  void Stop() { released_ = std::min(size(), released_); }
  void Start() { released_ = kNotStopped; }

  // The column in which the line that is being edited begins, for erasing tabs.
  unsigned line_column() const { return line_column_; }
  void BeginLine() { line_column_ = column_; }

 private:
  static constexpr size_t kNotStopped = SIZE_MAX;

  bool Has(uint32_t flag) const { return (settings_.output_flags & flag) != 0; }
  void PutNewline();
  void PutReturn();
  void PutTab();

  const Termios& settings_;
  Vector<uint8_t> bytes_;
  size_t released_ = kNotStopped;
  unsigned column_ = 0;
  unsigned line_column_ = 0;
  bool bypassed_ = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_OUTPUT_QUEUE_H_
