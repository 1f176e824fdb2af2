// System V message queues.

#include <algorithm>
#include <utility>

#include "base/list.h"
#include "process/identity.h"
#include "shared/ipc/objects.h"
#include "system_call.h"
#include "wait/wait_queue.h"

namespace kernel::ipc {
namespace {

// Linux's values and default limits.
constexpr int kTruncate = 010000;
constexpr int kExcept = 020000;
constexpr int kCopy = 040000;
enum : int { kStatIndex = 11, kUsage = 12, kStatAnyIndex = 13 };
constexpr int kMostQueues = 32000;
constexpr size_t kLargestMessage = 8192;
constexpr size_t kLargestCapacity = 16384;

// In all queues together, which could otherwise fill the kernel's memory.
constexpr size_t kMostQueuedBytes = size_t{256} << 20;

constexpr Events kHasMessage = 1;
constexpr Events kHasRoom = 2;

// Linux's struct msqid64_ds.
struct Status {
  Permissions permissions;
  Time sent;
  Time received;
  Time changed;
  uint32_t bytes;
  uint32_t messages;
  uint32_t capacity;
  int32_t last_sender;
  int32_t last_receiver;
  uint32_t unused[2];
};

constinit Table table(kMostQueues);
constinit size_t queued_bytes = 0;

struct Message : RefCounted, ListNode<> {
  explicit Message(size_t size) : text(size) { queued_bytes += sizeof *this + text.size(); }
  ~Message() override { queued_bytes -= sizeof *this + text.size(); }

  int32_t type = 0;
  const Buffer text;
};

class Queue final : public Object {
 public:
  ~Queue() override {
    while (Message* const message = messages_.front()) Take(*message);
  }

  // Empty messages count, too.
  bool HasRoomFor(size_t size) const {
    return status.bytes + size <= status.capacity && status.messages < status.capacity;
  }

  void Add(Message& message) {
    message.Retain();
    messages_.PushBack(message);
    status.bytes += message.text.size();
    ++status.messages;
    waiters.Notify(kHasMessage);
  }

  Ref<Message> Take(Message& message) {
    Ref<Message> taken = &message;
    message.Unlink();
    message.Release();
    status.bytes -= taken->text.size();
    --status.messages;
    waiters.Notify(kHasRoom);
    return taken;
  }

  // Chooses by the arguments of msgrcv.
  Message* Choose(int32_t type, int flags) {
    Message* lowest = nullptr;
    int32_t position = 0;
    for (Message& each : messages_) {
      if ((flags & kCopy) != 0) {
        if (position++ == type) return &each;
      } else if (type < 0) {
        const bool is_lower = lowest == nullptr || each.type < lowest->type;
        if (each.type <= -int64_t{type} && is_lower) lowest = &each;
      } else if (type == 0 || (each.type == type) == ((flags & kExcept) == 0)) {
        return &each;
      }
    }
    return lowest;
  }

  long Wait(Events events, const char* purpose) {
    const long result = waiters.Wait(events, kNever, purpose);
    return removed ? -EIDRM : NeverRestart(result);
  }

  // Without the fields that Object has.
  Status status = {{}, {}, {}, {}, 0, 0, kLargestCapacity, 0, 0, {}};
  WaitQueue waiters;

 private:
  List<Message> messages_;
};

long Report(int command, UserAddress to) {
  // Linux's struct msginfo. For MSG_INFO three of the fields have what is in use.
  struct {
    int32_t pool = kMostQueues * (kLargestCapacity / 1024);
    int32_t map = kLargestCapacity;
    int32_t largest_message = kLargestMessage;
    int32_t capacity = kLargestCapacity;
    int32_t queues = kMostQueues;
    int32_t segment_size = 16;
    int32_t total = kLargestCapacity;
    uint32_t segments = 0xffff;
  } info;
  if (command == kUsage) {
    info.pool = static_cast<int32_t>(table.count());
    info.map = info.total = 0;
    table.ForEach<Queue>([&](const Queue& queue) {
      info.map += static_cast<int32_t>(queue.status.messages);
      info.total += static_cast<int32_t>(queue.status.bytes);
    });
  }
  RETURN_IF_ERROR(CopyOut(to, &info, sizeof info));
  return table.highest_index();
}

}  // namespace

SYSTEM_CALL(msgget, (int key, int flags)) {
  const auto fits = [](const Object&) { return true; };
  return table.Get(key, flags, fits, [](Ref<Object>& object) {
    object = MakeRef<Queue>();
    return 0L;
  });
}

SYSTEM_CALL(msgsnd, (int id, User<int32_t> from, size_t size, int flags)) {
  int32_t type = 0;
  RETURN_IF_ERROR(from.Read(type));
  if (size > kLargestMessage || id < 0 || type < 1) return -EINVAL;
  const auto message = MakeRef<Message>(size);
  if (!message->text || queued_bytes > kMostQueuedBytes) return -ENOMEM;
  message->type = type;
  RETURN_IF_ERROR(CopyIn(message->text.data(), (from + 1).address(), size));
  const Ref<Queue> queue = static_cast<Queue*>(table.Find(id));
  if (!queue) return -EINVAL;
  for (;;) {
    RETURN_IF_ERROR(queue->Check(kWrite));
    if (queue->HasRoomFor(size)) break;
    if ((flags & kNoWait) != 0) return -EAGAIN;
    RETURN_IF_ERROR(queue->Wait(kHasRoom, "room in a System V message queue"));
  }
  queue->Add(*message);
  queue->status.sent = Time::Now();
  queue->status.last_sender = ProcessId();
  return 0;
}

SYSTEM_CALL(msgrcv, (int id, User<int32_t> to, long room, int32_t type, int flags)) {
  const bool copies = (flags & kCopy) != 0;
  if (id < 0 || room < 0 || (copies && (flags & (kExcept | kNoWait)) != kNoWait)) return -EINVAL;
  const Ref<Queue> queue = static_cast<Queue*>(table.Find(id));
  if (!queue) return -EINVAL;
  Ref<Message> message;
  for (;;) {
    RETURN_IF_ERROR(queue->Check(kRead));
    message = queue->Choose(type, flags);
    if (message) break;
    if ((flags & kNoWait) != 0) return -ENOMSG;
    RETURN_IF_ERROR(queue->Wait(kHasMessage, "a message in a System V queue"));
  }
  const size_t size = std::min(message->text.size(), static_cast<size_t>(room));
  if (size < message->text.size() && (flags & kTruncate) == 0) return -E2BIG;
  if (!copies) {
    queue->Take(*message);
    queue->status.received = Time::Now();
    queue->status.last_receiver = ProcessId();
  }
  RETURN_IF_ERROR(to.Write(message->type));
  RETURN_IF_ERROR(CopyOut((to + 1).address(), message->text.data(), size));
  return static_cast<long>(size);
}

SYSTEM_CALL(msgctl, (int id, int command, User<Status> user_status)) {
  if (id < 0) return -EINVAL;
  if (command == kInfo || command == kUsage) return Report(command, user_status.address());
  Status status{};
  if (command == kSet) RETURN_IF_ERROR(user_status.Read(status));
  const bool by_index = command == kStatIndex || command == kStatAnyIndex;
  const Ref<Queue> queue = static_cast<Queue*>(by_index ? table.AtIndex(id) : table.Find(id));
  if (!queue) return -EINVAL;
  switch (command) {
    case kStat:
    case kStatIndex:
    case kStatAnyIndex:
      if (command != kStatAnyIndex) RETURN_IF_ERROR(queue->Check(kRead));
      status = queue->status;
      status.permissions = queue->permissions;
      status.changed = queue->changed;
      RETURN_IF_ERROR(user_status.Write(status));
      return by_index ? queue->id : 0;
    case kSet:
      if (status.capacity > kLargestCapacity) return -EPERM;
      RETURN_IF_ERROR(queue->SetPermissions(status.permissions));
      queue->status.capacity = status.capacity;
      queue->waiters.Notify();
      return 0;
    case kRemove:
      table.Remove(*queue);
      queue->waiters.Notify();
      return 0;
    default:
      return -EINVAL;
  }
}

}  // namespace kernel::ipc
