// System V message queues. As on Linux, a sender hands its message to the first receiver that waits
// for it, so that only one wakes.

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

// The arguments of a call of msgrcv.
struct Receiver : ListNode<> {
  bool Wants(const Message& offered) const {
    if (type < 0) return offered.type <= -int64_t{type};
    return type == 0 || (offered.type == type) == ((flags & kExcept) == 0);
  }
  bool HasRoomFor(const Message& offered) const {
    return offered.text.size() <= room || (flags & kTruncate) != 0;
  }

  int32_t type = 0;
  int flags = 0;
  size_t room = 0;
  int process = ProcessId();
  Task& task = *current_task;
  // What a sender has offered to it. Unless that is too large, no other receiver has it.
  Ref<Message> message;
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
    if (HandOver(message)) return;
    message.Retain();
    messages_.PushBack(message);
    status.bytes += message.text.size();
    ++status.messages;
  }

  Ref<Message> Take(Message& message) {
    Ref<Message> taken = &message;
    message.Unlink();
    message.Release();
    status.bytes -= taken->text.size();
    --status.messages;
    senders_.Notify();
    return taken;
  }

  Message* Choose(const Receiver& receiver) {
    Message* lowest = nullptr;
    int32_t position = 0;
    for (Message& each : messages_) {
      if ((receiver.flags & kCopy) != 0) {
        if (position++ == receiver.type) return &each;
      } else if (receiver.Wants(each)) {
        // No type is lower than 1.
        if (receiver.type >= 0 || each.type == 1) return &each;
        if (lowest == nullptr || each.type < lowest->type) lowest = &each;
      }
    }
    return lowest;
  }

  long AwaitRoom() {
    return ResultOf(senders_.Wait(kAllEvents, kNever, "room in a System V message queue"));
  }

  // May set receiver.message.
  long AwaitMessage(Receiver& receiver) {
    receivers_.PushBack(receiver);
    const long result = Block(kNever, "a message in a System V queue");
    receiver.Unlink();
    return receiver.message ? 0 : ResultOf(result);
  }

  void WakeAll() {
    senders_.Notify();
    while (Receiver* const receiver = receivers_.PopFront()) Wake(receiver->task);
  }

  void NoteReceipt(const Receiver& receiver) {
    status.received = Time::Now();
    status.last_receiver = receiver.process;
  }

  // Without the fields that Object has.
  Status status = {{}, {}, {}, {}, 0, 0, kLargestCapacity, 0, 0, {}};

 private:
  long ResultOf(long waited) const { return removed ? -EIDRM : NeverRestart(waited); }

  bool HandOver(Message& message) {
    for (Receiver& receiver : receivers_) {
      if (!receiver.Wants(message)) continue;
      receiver.Unlink();
      const Task& task = receiver.task;
      // One that is awake or stopped looks at the queue when it runs, unless it is about to end.
      if (!task.blocked || task.stopped) continue;
      receiver.message = &message;
      Wake(receiver.task);
      if (!receiver.HasRoomFor(message)) continue;
      NoteReceipt(receiver);
      return true;
    }
    return false;
  }

  List<Message> messages_;
  WaitQueue senders_;
  List<Receiver> receivers_;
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
    RETURN_IF_ERROR(queue->AwaitRoom());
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
  Receiver receiver;
  receiver.type = type;
  receiver.flags = flags;
  receiver.room = static_cast<size_t>(room);
  Ref<Message>& message = receiver.message;
  while (!message) {
    RETURN_IF_ERROR(queue->Check(kRead));
    message = queue->Choose(receiver);
    if (!message) {
      if ((flags & kNoWait) != 0) return -ENOMSG;
      RETURN_IF_ERROR(queue->AwaitMessage(receiver));
    } else if (!copies && receiver.HasRoomFor(*message)) {
      queue->Take(*message);
      queue->NoteReceipt(receiver);
    }
  }
  if (!receiver.HasRoomFor(*message)) return -E2BIG;
  const size_t size = std::min(message->text.size(), receiver.room);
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
      queue->WakeAll();
      return 0;
    case kRemove:
      table.Remove(*queue);
      queue->WakeAll();
      return 0;
    default:
      return -EINVAL;
  }
}

}  // namespace kernel::ipc
