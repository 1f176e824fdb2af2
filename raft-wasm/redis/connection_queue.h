// Queue: a FIFO queue that holds hardly any memory while it is empty. An empty std::deque keeps up
// to 4 KiB, which thousands of idle connections cannot afford.
#ifndef RAFT_WASM_REDIS_CONNECTION_QUEUE_H_
#define RAFT_WASM_REDIS_CONNECTION_QUEUE_H_

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <vector>

namespace redis {

template <class Item>
class Queue {
 public:
  bool empty() const { return items_.empty(); }
  size_t size() const { return items_.size() - first_; }
  auto begin() { return items_.begin() + static_cast<ptrdiff_t>(first_); }
  auto end() { return items_.end(); }
  Item& front() { return items_[first_]; }
  Item& back() { return items_.back(); }

  Item& emplace_back() {
    if (items_.size() == kKeptItems) items_.reserve(kBatchItems);
    return items_.emplace_back();
  }
  void pop_front() {
    // Moving the rest forward only when at least as much was taken keeps the cost linear.
    ++first_;
    if (first_ < items_.size() && first_ < std::max(size(), kBatchItems)) return;
    items_.erase(items_.begin(), begin());
    first_ = 0;
    if (items_.capacity() <= 4 * items_.size() + kKeptItems) return;
    // Without exceptions, libstdc++'s shrink_to_fit does nothing.
    items_ =
        std::vector<Item>(std::move_iterator(items_.begin()), std::move_iterator(items_.end()));
  }

 private:
  static constexpr size_t kKeptItems = 1;
  // A short pipeline takes one allocation.
  static constexpr size_t kBatchItems = 16;

  std::vector<Item> items_;
  size_t first_ = 0;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_CONNECTION_QUEUE_H_
