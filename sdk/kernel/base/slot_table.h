// Pointers by small numbers. A new one gets the lowest number that is free, in logarithmic time.

#ifndef BACKTAB_KERNEL_BASE_SLOT_TABLE_H_
#define BACKTAB_KERNEL_BASE_SLOT_TABLE_H_

#include <algorithm>
#include <cstddef>
#include <functional>
#include <span>
#include <utility>

#include "base/containers.h"

namespace kernel {

// `Pointer` is a plain pointer or a Ref.
template <typename Pointer>
class SlotTable {
 public:
  constexpr SlotTable() = default;

  // Null where the number is free. The last is not null.
  std::span<const Pointer> slots() const { return slots_; }

  // The number that Add uses next.
  size_t next() const { return free_.empty() ? slots_.size() : free_.front(); }

  size_t Add(Pointer pointer) {
    const size_t number = next();
    if (free_.empty()) {
      slots_.push_back(std::move(pointer));
      return number;
    }
    std::ranges::pop_heap(free_, std::greater());
    free_.pop_back();
    slots_[number] = std::move(pointer);
    ForgetNumbersBeyondEnd();
    return number;
  }

  Pointer Take(size_t number) {
    Pointer taken = std::exchange(slots_[number], nullptr);
    free_.push_back(number);
    std::ranges::push_heap(free_, std::greater());
    while (!slots_.empty() && !slots_.back()) slots_.pop_back();
    ForgetNumbersBeyondEnd();
    return taken;
  }

 private:
  void ForgetNumbersBeyondEnd() {
    if (next() >= slots_.size()) free_.clear();
  }

  Vector<Pointer> slots_;
  // A min-heap of the free numbers. Only its top is sure to lie within slots_.
  Vector<size_t> free_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_SLOT_TABLE_H_
