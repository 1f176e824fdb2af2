// Sets of signals, and the queue of pending signals that each thread and each process has.

#ifndef BACKTAB_KERNEL_SIGNAL_QUEUE_H_
#define BACKTAB_KERNEL_SIGNAL_QUEUE_H_

#include <bit>
#include <cstddef>
#include <cstdint>

#include "base/heap.h"
#include "base/list.h"

namespace kernel {

// Signal n is bit n - 1.
using SignalSet = uint64_t;

inline constexpr int kLastSignal = 64;
inline constexpr int kFirstRealTimeSignal = 32;

constexpr bool IsSignal(int number) { return number >= 1 && number <= kLastSignal; }

template <typename... Numbers>
constexpr SignalSet SetOf(Numbers... numbers) {
  return (... | (SignalSet{1} << (numbers - 1)));
}

constexpr int LowestSignal(SignalSet set) { return std::countr_zero(set) + 1; }

// The part of a 32-bit siginfo_t that Linux keeps.
struct SignalInfo {
  int32_t number = 0;
  int32_t error = 0;
  int32_t code = 0;
  int32_t sender = 0;  // a process id; with SI_TIMER, the timer's id
  uint32_t user = 0;   // with SI_TIMER, the overrun count
  uint32_t value = 0;
  uint32_t rest[2] = {};
};

// A whole siginfo_t.
struct PaddedSignalInfo {
  SignalInfo info;
  uint8_t padding[128 - sizeof(SignalInfo)] = {};
};

struct QueuedSignal : ListNode<>, Allocated {
  SignalInfo info;
  // Null if the queue owns the entry. A timer owns its entry, and is told here that it has left the
  // queue, while it can still change `info`.
  void (*dequeued)(QueuedSignal& entry) = nullptr;
};

class SignalQueue {
 public:
  constexpr SignalQueue() = default;

  SignalSet pending() const { return pending_; }

  // Does nothing, and returns false, for a standard signal that is pending already.
  bool Add(const SignalInfo& info);

  // For an entry that has an owner.
  void Add(QueuedSignal& entry);
  void Remove(QueuedSignal& entry);

  // Removes the next signal of the set, in Linux's order: faults first, then the lowest number, and
  // the oldest of that number. Returns false if none is pending.
  bool Take(SignalSet set, SignalInfo& info);

  void Discard(SignalSet set);

  // The entries of all queues, for RLIMIT_SIGPENDING.
  static size_t total() { return total_; }

 private:
  QueuedSignal* Find(int number);

  static constinit size_t total_;

  List<QueuedSignal> entries_;
  SignalSet pending_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SIGNAL_QUEUE_H_
