#include "signal/queue.h"

#include <csignal>

namespace kernel {
namespace {

constexpr SignalSet kFaults = SetOf(SIGSEGV, SIGBUS, SIGILL, SIGTRAP, SIGFPE, SIGSYS);

// Frees an entry that has left its queue, or tells its owner.
SignalInfo Finish(QueuedSignal& entry) {
  if (entry.dequeued != nullptr) entry.dequeued(entry);
  const SignalInfo info = entry.info;
  if (entry.dequeued == nullptr) delete &entry;
  return info;
}

}  // namespace

constinit size_t SignalQueue::total_ = 0;

bool SignalQueue::Add(const SignalInfo& info) {
  if (info.number < kFirstRealTimeSignal && (pending_ & SetOf(info.number)) != 0) return false;
  auto* const entry = new QueuedSignal;
  entry->info = info;
  Add(*entry);
  return true;
}

void SignalQueue::Add(QueuedSignal& entry) {
  entries_.PushBack(entry);
  pending_ |= SetOf(entry.info.number);
  ++total_;
}

void SignalQueue::Remove(QueuedSignal& entry) {
  entry.Unlink();
  --total_;
  if (Find(entry.info.number) == nullptr) pending_ &= ~SetOf(entry.info.number);
}

bool SignalQueue::Take(SignalSet set, SignalInfo& info) {
  set &= pending_;
  if (set == 0) return false;
  QueuedSignal& entry = *Find(LowestSignal((set & kFaults) != 0 ? set & kFaults : set));
  Remove(entry);
  info = Finish(entry);
  return true;
}

void SignalQueue::Discard(SignalSet set) {
  if ((set & pending_) == 0) return;
  pending_ &= ~set;
  for (QueuedSignal& entry : entries_) {
    if ((set & SetOf(entry.info.number)) == 0) continue;
    entry.Unlink();
    --total_;
    Finish(entry);
  }
}

QueuedSignal* SignalQueue::Find(int number) {
  for (QueuedSignal& entry : entries_) {
    if (entry.info.number == number) return &entry;
  }
  return nullptr;
}

}  // namespace kernel
