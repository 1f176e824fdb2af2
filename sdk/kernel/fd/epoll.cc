// epoll as a ready list. Each watched file notifies its item, which then joins the list; a wait
// looks only at the list, so its cost does not depend on the number of idle files.

#include <sys/epoll.h>

#include <climits>

#include "fd/table.h"
#include "host/clock.h"
#include "mm/protection.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

static_assert(kEdges == EPOLLET);

// The bits of `events` that say how to report, not what.
constexpr Events kModes = EPOLLET | EPOLLONESHOT | EPOLLEXCLUSIVE | EPOLLWAKEUP;
constexpr Events kAllowedWithExclusive =
    EPOLLIN | EPOLLOUT | EPOLLERR | EPOLLHUP | (kModes & ~EPOLLONESHOT);

// How many instances may be nested in one, as on Linux.
constexpr int kDeepestNesting = 4;

class Epoll;
struct ReadyList;

// One watched pair of descriptor and file. It does not keep the file open, and ends with it.
struct Item : Waiter, ListNode<ReadyList>, Allocated {
  Item(Callback notify, Epoll& owner, File& watched, int number)
      : Waiter(notify, 0), epoll(owner), file(watched), descriptor(number) {}

  // The events to report now. `edges` is kEdges if a waiter on the instance needs them.
  Events Poll(Events edges) const {
    // A file that blocks in its destructor is still in the list.
    if (interest == 0 || file.references() == 0) return 0;
    // The host reports a socket's input once for any number of arrivals, and each must wake one
    // exclusive waiter.
    return file.Readiness(interest | edges | (exclusive ? kEdges : modes & kEdges)) & interest;
  }

  bool is_in_ready_list() const { return ListNode<ReadyList>::linked(); }
  void LeaveReadyList() { ListNode<ReadyList>::Unlink(); }

  Epoll& epoll;
  File& file;
  const int descriptor;
  Events modes = 0;
  epoll_data_t data{};
  // With the same descriptor, which a file that is still open had before.
  Item* next = nullptr;
};

class Epoll final : public File {
 public:
  Epoll() : File(Kind::kEpoll, O_RDWR) {}

  ~Epoll() override {
    for (Item*& first : items_) {
      while (first != nullptr) Remove(*first);
    }
  }

  Item* Find(int descriptor, const File& file) const {
    Item* item = static_cast<size_t>(descriptor) < items_.size() ? items_[descriptor] : nullptr;
    while (item != nullptr && &item->file != &file) item = item->next;
    return item;
  }

  void Add(int descriptor, File& file, const epoll_event& event) {
    while (items_.size() <= static_cast<size_t>(descriptor)) items_.push_back(nullptr);
    auto* const item = new Item(OnEvent, *this, file, descriptor);
    item->next = std::exchange(items_[descriptor], item);
    item->exclusive = (event.events & EPOLLEXCLUSIVE) != 0;
    file.waiters().Add(*item);
    Modify(*item, event);
  }

  void Modify(Item& item, const epoll_event& event) {
    item.interest = (event.events & ~kModes) | EPOLLERR | EPOLLHUP;
    item.modes = event.events & kModes;
    item.data = event.data;
    if (item.Poll(edges_) != 0) MarkReady(item);
  }

  void Remove(Item& item) {
    Item** link = &items_[item.descriptor];
    while (*link != &item) link = &(*link)->next;
    *link = item.next;
    // An event that has woken only this instance goes to another one.
    const Events unclaimed = item.exclusive && item.is_in_ready_list() ? item.Poll(0) : 0;
    WaitQueue& others = item.file.waiters();
    delete &item;
    if (unclaimed != 0) others.NotifyExclusive(unclaimed);
  }

  // Whether adding this instance to `outer` would make a cycle or nest too deeply.
  bool NestsTooDeeplyIn(const Epoll& outer, int depth) const {
    if (this == &outer || depth > kDeepestNesting) return true;
    for (const Item* item : items_) {
      for (; item != nullptr; item = item->next) {
        if (item->file.kind() == Kind::kEpoll &&
            static_cast<Epoll&>(item->file).NestsTooDeeplyIn(outer, depth + 1)) {
          return true;
        }
      }
    }
    return false;
  }

  long Wait(User<epoll_event> events, int most, Nanoseconds duration) {
    CatchUp();
    if (const long count = Harvest(events, most); count != 0) return count;
    if (duration == 0) {
      // The caller may be spinning until another thread has done something.
      Yield();
      return 0;
    }
    const Nanoseconds deadline = duration == kNever ? kNever : AddTimes(host::Now(), duration);
    WaitLine::Place place;
    for (;;) {
      const long outcome = place.Wait(waiting_, deadline, "events in epoll_wait");
      // The events are left to another process.
      if (current_task->killed) return -EINTR;
      const long count = Harvest(events, most);
      if (count != 0 || outcome == -ETIMEDOUT) return count;
      if (outcome < 0) return -EINTR;
    }
  }

  Events Readiness(Events interest) override {
    edges_ |= interest & kEdges;
    while (Item* const item = ready_.front()) {
      if (item->Poll(edges_) != 0) return kReadable;
      item->LeaveReadyList();
    }
    return 0;
  }

  int64_t Seek(int64_t, int) override { return 0; }

 private:
  static bool OnEvent(Waiter& waiter, Events events) {
    auto& item = static_cast<Item&>(waiter);
    Epoll& epoll = item.epoll;
    if (events == kQueueDestroyed) {
      epoll.Remove(item);
      return false;
    }
    // A hang-up or an error concerns all exclusive waiters.
    return epoll.MarkReady(item) && (events & (POLLHUP | POLLERR)) == 0;
  }

  // Returns whether a thread woke.
  bool MarkReady(Item& item) {
    if (!item.is_in_ready_list()) ready_.PushBack(item);
    return waiters().Notify(kReadable);
  }

  // The range of `events` has been checked.
  long Harvest(User<epoll_event> events, int most) {
    // Level-triggered items are looked at again by the next wait, after the others.
    List<Item, ReadyList> again;
    int count = 0;
    while (count < most && !ready_.empty()) {
      Item& item = *ready_.front();
      // In this order, since a file that takes in what has arrived notifies its waiters of that.
      const Events ready = item.Poll(edges_);
      item.LeaveReadyList();
      if (ready == 0) continue;
      static_cast<void>((events + count++).Write({ready, item.data}));
      if ((item.modes & EPOLLONESHOT) != 0) {
        item.interest = 0;
      } else if ((item.modes & EPOLLET) == 0) {
        again.PushBack(item);
      }
    }
    while (Item* const item = again.front()) ready_.PushBack(*item);
    return count;
  }

  Vector<Item*> items_;  // by descriptor
  List<Item, ReadyList> ready_;
  // kEdges once this instance has had an edge-triggered waiter.
  Events edges_ = 0;
  WaitLine waiting_ = LineFor(kReadable);
};

long Wait(int descriptor, User<epoll_event> events, int most, Nanoseconds duration,
          User<uint64_t> mask, size_t mask_size) {
  RETURN_IF_ERROR(SetMaskForCall(mask, mask_size));
  if (most <= 0 || static_cast<size_t>(most) > INT_MAX / sizeof(epoll_event)) return -EINVAL;
  if (!IsUserRange(events.address(), most * sizeof(epoll_event))) return -EFAULT;
  if (!IsAccessible(events.address(), sizeof(epoll_event), PROT_WRITE)) return -EFAULT;
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (file->kind() != File::Kind::kEpoll) return -EINVAL;
  return static_cast<Epoll&>(*file).Wait(events, most, duration);
}

}  // namespace

SYSTEM_CALL(epoll_create1, (int flags)) {
  if ((flags & ~EPOLL_CLOEXEC) != 0) return -EINVAL;
  return Descriptors().Add(new Epoll, flags != 0);
}

SYSTEM_CALL(epoll_ctl, (int instance, int operation, int descriptor, User<epoll_event> argument)) {
  epoll_event event{};
  if (operation != EPOLL_CTL_DEL) RETURN_IF_ERROR(argument.Read(event));
  const Ref<File> owner = GetFile(instance);
  const Ref<File> file = GetFile(descriptor);
  if (!owner || !file) return -EBADF;
  if (!file->CanPoll()) return -EPERM;
  if (owner->kind() != File::Kind::kEpoll || owner.get() == file.get()) return -EINVAL;
  auto& epoll = static_cast<Epoll&>(*owner);
  const bool nested = file->kind() == File::Kind::kEpoll;
  if ((event.events & EPOLLEXCLUSIVE) != 0 &&
      (operation != EPOLL_CTL_ADD || nested || (event.events & ~kAllowedWithExclusive) != 0)) {
    return -EINVAL;
  }
  Item* const item = epoll.Find(descriptor, *file);
  switch (operation) {
    case EPOLL_CTL_ADD:
      if (nested && static_cast<Epoll&>(*file).NestsTooDeeplyIn(epoll, 1)) return -ELOOP;
      if (item != nullptr) return -EEXIST;
      epoll.Add(descriptor, *file, event);
      return 0;
    case EPOLL_CTL_MOD:
      if (item == nullptr) return -ENOENT;
      if ((item->modes & EPOLLEXCLUSIVE) != 0) return -EINVAL;
      epoll.Modify(*item, event);
      return 0;
    case EPOLL_CTL_DEL:
      if (item == nullptr) return -ENOENT;
      epoll.Remove(*item);
      return 0;
    default:
      return -EINVAL;
  }
}

SYSTEM_CALL(epoll_pwait, (int descriptor, User<epoll_event> events, int most, int milliseconds,
                          User<uint64_t> mask, size_t mask_size)) {
  const Nanoseconds duration = milliseconds < 0 ? kNever : milliseconds * kMillisecond;
  return Wait(descriptor, events, most, duration, mask, mask_size);
}

SYSTEM_CALL(epoll_pwait2, (int descriptor, User<epoll_event> events, int most,
                           User<Timespec> timeout, User<uint64_t> mask, size_t mask_size)) {
  const Nanoseconds duration = timeout ? ReadTime(timeout) : kNever;
  RETURN_IF_ERROR(duration);
  return Wait(descriptor, events, most, duration, mask, mask_size);
}

}  // namespace kernel
