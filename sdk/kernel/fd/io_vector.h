// The buffers of one read or write, with a cursor. They lie in the program's memory and have been
// checked, so no operation on them fails; or they are one buffer of the kernel's own.

#ifndef BACKTAB_KERNEL_FD_IO_VECTOR_H_
#define BACKTAB_KERNEL_FD_IO_VECTOR_H_

#include <algorithm>
#include <cstddef>

#include "base/containers.h"
#include "base/user_memory.h"

namespace kernel {

class IoVector {
 public:
  // Linux's struct iovec.
  struct Segment {
    UserAddress address;
    size_t size;
  };

  IoVector() = default;
  explicit IoVector(Bytes kernel_buffer);
  IoVector(const IoVector&) = delete;
  IoVector& operator=(const IoVector&) = delete;

  // These return 0, -EFAULT or -EINVAL. A vector to fill ends before its first protected page.
  long Import(UserAddress address, size_t size, WindowUse use = WindowUse::kRead);
  long Import(User<Segment> segments, size_t count, WindowUse use = WindowUse::kRead);

  // The bytes after the cursor, and before it.
  size_t remaining() const { return remaining_; }
  size_t done() const { return done_; }

  // Whether the write goes to the end of a regular file, as with O_APPEND.
  bool appends() const { return appends_; }
  void set_appends(bool appends) { appends_ = appends; }

  // The bytes from the cursor on that one Fill or Drain can move; 0 only if none remain.
  size_t contiguous() const;

  // Shortens the vector to at most this many remaining bytes.
  void Truncate(size_t size) { remaining_ = std::min(remaining_, size); }

  // These move at most remaining() bytes, advance the cursor, and return how many they moved.
  size_t CopyOut(ConstBytes from);  // for a read
  size_t CopyIn(Bytes to);          // for a write
  size_t Skip(size_t size);

  // Moves the cursor back over bytes that were copied in but could not be written.
  void Rewind(size_t size);

  // Lets `fill` store into the contiguous() bytes at the cursor, for a read. It takes `Bytes`, may
  // block, and returns how many it stored, or a negative errno. Advances the cursor and returns the
  // same, or -ENOMEM.
  template <typename Function>
  long Fill(Function fill) {
    const size_t size = contiguous();
    uint8_t* const window = Open(size, WindowUse::kFill);
    return Close(window, WindowUse::kFill,
                 window != nullptr || size == 0 ? fill(Bytes(window, size)) : -ENOMEM);
  }

  // The same for a write: `drain` takes `ConstBytes`, at most `most` of them.
  template <typename Function>
  long Drain(Function drain, size_t most = SIZE_MAX) {
    const size_t size = std::min(contiguous(), most);
    uint8_t* const window = Open(size, WindowUse::kRead);
    return Close(window, WindowUse::kRead,
                 window != nullptr || size == 0 ? drain(ConstBytes(window, size)) : -ENOMEM);
  }

  // The result of a call that stops with `error`: what was moved before it takes precedence.
  long DoneOr(long error) const { return done_ > 0 ? static_cast<long>(done_) : error; }

 private:
  uint8_t* Open(size_t size, WindowUse use) const;
  long Close(uint8_t* window, WindowUse use, long moved);

  bool in_kernel_ = false;
  bool appends_ = false;
  Segment current_{};         // what is left of the segment at the cursor
  Vector<Segment> segments_;  // empty for a single buffer
  size_t next_ = 0;           // the segment after the current one
  size_t remaining_ = 0;
  size_t done_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FD_IO_VECTOR_H_
