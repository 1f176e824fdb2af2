#include "fd/io_vector.h"

#include <climits>
#include <cstring>

#include "mm/protection.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr size_t kMostSegments = 1024;  // IOV_MAX

uint8_t* KernelPointer(UserAddress address) {
  return reinterpret_cast<uint8_t*>(address);  // NOLINT(performance-no-int-to-ptr)
}

size_t UsableBytes(IoVector::Segment segment, WindowUse use) {
  return AccessibleBytes(segment.address, segment.size,
                         use == WindowUse::kFill ? PROT_WRITE : PROT_READ);
}

// Linux looks only at the part of a buffer that it has data for.
long ResultIfCut(size_t usable, WindowUse use) {
  return use == WindowUse::kFill && usable > 0 ? 0 : -EFAULT;
}

}  // namespace

IoVector::IoVector(Bytes kernel_buffer)
    : in_kernel_(true),
      current_{reinterpret_cast<UserAddress>(kernel_buffer.data()), kernel_buffer.size()},
      remaining_(kernel_buffer.size()) {}

long IoVector::Import(UserAddress address, size_t size, WindowUse use) {
  if (size > LONG_MAX) return -EINVAL;
  if (!IsUserRange(address, size)) return -EFAULT;
  current_ = {address, size};
  remaining_ = UsableBytes(current_, use);
  return remaining_ == size ? 0 : ResultIfCut(remaining_, use);
}

long IoVector::Import(User<Segment> segments, size_t count, WindowUse use) {
  if (count > kMostSegments) return -EINVAL;
  for (size_t i = 0; i < count; ++i) {
    Segment segment{};
    RETURN_IF_ERROR((segments + i).Read(segment));
    if (segment.size > LONG_MAX - remaining_) return -EINVAL;
    if (!IsUserRange(segment.address, segment.size)) return -EFAULT;
    if (segment.size == 0) continue;
    if (remaining_ == 0) {
      current_ = segment;
    } else {
      // stdio passes two segments of which one is often empty; that needs no allocation.
      if (segments_.empty()) {
        segments_.reserve(count);
        segments_.push_back(current_);
        next_ = 1;
      }
      segments_.push_back(segment);
    }
    const size_t usable = UsableBytes(segment, use);
    remaining_ += usable;
    if (usable < segment.size) return ResultIfCut(remaining_, use);
  }
  return 0;
}

size_t IoVector::contiguous() const {
  return std::min(std::min(current_.size, remaining_), kLargestWindow);
}

// A copy fails only if another thread has unmapped the buffer since it was checked.
size_t IoVector::CopyOut(ConstBytes from) {
  const size_t total = std::min(from.size(), remaining_);
  for (size_t moved = 0; moved < total;) {
    const size_t size = std::min(current_.size, total - moved);
    if (in_kernel_) {
      std::memcpy(KernelPointer(current_.address), &from[moved], size);
    } else {
      kernel::CopyOut(current_.address, &from[moved], size);
    }
    moved += Skip(size);
  }
  return total;
}

size_t IoVector::CopyIn(Bytes to) {
  const size_t total = std::min(to.size(), remaining_);
  for (size_t moved = 0; moved < total;) {
    const size_t size = std::min(current_.size, total - moved);
    if (in_kernel_) {
      std::memcpy(&to[moved], KernelPointer(current_.address), size);
    } else {
      kernel::CopyIn(&to[moved], current_.address, size);
    }
    moved += Skip(size);
  }
  return total;
}

uint8_t* IoVector::Open(size_t size, WindowUse use) const {
  return in_kernel_ ? KernelPointer(current_.address) : OpenWindow(current_.address, size, use);
}

long IoVector::Close(uint8_t* window, WindowUse use, long moved) {
  const size_t size = moved > 0 ? static_cast<size_t>(moved) : 0;
  if (!in_kernel_) CloseWindow(window, current_.address, use == WindowUse::kFill ? size : 0);
  Skip(size);
  return moved;
}

size_t IoVector::Skip(size_t size) {
  const size_t total = std::min(size, remaining_);
  for (size_t left = total; left > 0;) {
    const size_t step = std::min(left, current_.size);
    current_ = {current_.address + step, current_.size - step};
    left -= step;
    if (current_.size == 0 && next_ < segments_.size()) current_ = segments_[next_++];
  }
  remaining_ -= total;
  done_ += total;
  return total;
}

void IoVector::Rewind(size_t size) {
  remaining_ += size;
  done_ -= size;
  while (next_ > 1 && size > segments_[next_ - 1].size - current_.size) {
    size -= segments_[next_ - 1].size - current_.size;
    const Segment previous = segments_[--next_ - 1];
    current_ = {previous.address + previous.size, 0};
  }
  current_ = {current_.address - size, current_.size + size};
}

}  // namespace kernel
