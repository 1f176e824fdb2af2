// POSIX message queues, with Linux's default limits for an unprivileged user. As on Linux, a call
// completes the transfer of the first thread that waits for it, so that only one thread wakes.

#include <signal.h>
#include <sys/stat.h>
#include <time.h>

#include <algorithm>
#include <utility>

#include "base/hash_index.h"
#include "fd/table.h"
#include "fs/context.h"
#include "net/families.h"
#include "process/identity.h"
#include "process/limits.h"
#include "signal/send.h"
#include "system_call.h"
#include "time/clocks.h"

namespace kernel {
namespace {

constexpr long kMostMessages = 10;
constexpr long kLargestMessage = 8192;
constexpr size_t kMostQueues = 256;
constexpr unsigned kPriorities = 32768;
constexpr size_t kLongestName = 255;
constexpr size_t kLongestPath = 4096;

// Linux's struct mq_attr.
struct Attributes {
  long flags = 0;
  long most_messages = kMostMessages;
  long message_size = kLargestMessage;
  long messages = 0;
  long reserved[4] = {};
};

// The beginning of Linux's struct sigevent.
struct Notification {
  uint32_t value;
  int signal;
  int method;
};

// A process's request to be notified. For SIGEV_THREAD, the C library waits on a netlink socket for
// its cookie, whose last byte says why it was sent.
struct Registration {
  int process = 0;  // 0 if there is no request
  Notification notification{};
  Ref<Socket> socket;
  uint8_t cookie[32] = {};
};

enum class Cause : uint8_t { kMessage = 1, kRemoval = 2 };

struct Message {
  unsigned priority;
  Vector<uint8_t> bytes;
};

// A call that waits to send its message, or to receive one.
struct Transfer : ListNode<> {
  Message message{};
  Task& task = *current_task;
  bool done = false;
};

// Marks the first of the transfers as done, and wakes its thread. Null if there is none.
Transfer* CompleteFirst(List<Transfer>& waiting) {
  while (Transfer* const transfer = waiting.PopFront()) {
    // A thread that is awake or stopped looks at the queue when it runs, unless it is about to end.
    if (!transfer->task.blocked || transfer->task.stopped) continue;
    transfer->done = true;
    Wake(transfer->task);
    return transfer;
  }
  return nullptr;
}

class QueueFile;

// The capacity of all queues, for RLIMIT_MSGQUEUE.
constinit size_t total_capacity = 0;

struct Queue : RefCounted {
  Queue(String own_name, uint32_t permissions, const Attributes& limits)
      : name(std::move(own_name)),
        mode(permissions),
        most_messages(static_cast<size_t>(limits.most_messages)),
        message_size(static_cast<size_t>(limits.message_size)) {
    total_capacity += most_messages * message_size;
  }
  ~Queue() override { total_capacity -= most_messages * message_size; }

  Events Readiness() const {
    return (messages.empty() ? 0 : kReadable) | (messages.size() < most_messages ? kWritable : 0);
  }

  // Each of these needs a queue that is ready for it.
  void Put(Message message);
  Message Take();
  void Insert(Message message);

  void Notify(Events events);
  // Notifies the registered process, if any, and forgets it.
  void EndRegistration(Cause cause);

  const String name;
  const uint32_t mode;
  const size_t most_messages;
  const size_t message_size;
  // In the order in which they are received.
  Vector<Message> messages;
  List<Transfer> senders;
  List<Transfer> receivers;
  // The open files that have been polled.
  List<QueueFile> files;
  Registration registration;
  HashLink by_name;
};

// Each has a reference for its name.
constinit HashIndex<Queue> named_queues;
constinit size_t name_count = 0;

class QueueFile final : public File, public ListNode<> {
 public:
  QueueFile(Queue& queue, int flags) : File(Kind::kMessageQueue, flags), queue_(&queue) {}
  ~QueueFile() override { Unlink(); }

  // Null if the descriptor is not a queue's.
  static Ref<QueueFile> Find(int descriptor) {
    const Ref<File> file = GetFile(descriptor);
    return file && file->kind() == Kind::kMessageQueue ? static_cast<QueueFile*>(file.get())
                                                       : nullptr;
  }

  Queue& queue() const { return *queue_; }

  long Stat(Status& status) override {
    status.mode = S_IFREG | queue_->mode;
    return 0;
  }

  Events Readiness(Events /*interest*/) override {
    if (!linked()) queue_->files.PushBack(*this);
    return queue_->Readiness();
  }

  void DescriptorClosed() override {
    if (queue_->registration.process == ProcessId()) queue_->EndRegistration(Cause::kRemoval);
  }

  // Waits until the queue is ready, or the transfer is done. Neither is a timeout or interruption.
  long Await(Events events, Transfer& transfer, Nanoseconds deadline) {
    for (long result = 0; !transfer.done && (queue_->Readiness() & events) == 0;) {
      RETURN_IF_ERROR(result);
      if (nonblocking()) return -EAGAIN;
      (events == kReadable ? queue_->receivers : queue_->senders).PushBack(transfer);
      result = Block(deadline, "a message queue");
      transfer.Unlink();
    }
    return 0;
  }

 private:
  Ref<Queue> queue_;
};

void Queue::Notify(Events events) {
  for (QueueFile& file : files) file.waiters().Notify(events);
}

void Queue::Put(Message message) {
  if (Transfer* const receiver = CompleteFirst(receivers)) {
    receiver->message = std::move(message);
    return;
  }
  if (messages.empty()) EndRegistration(Cause::kMessage);
  Insert(std::move(message));
}

void Queue::Insert(Message message) {
  const auto is_later = [&](const Message& other) { return other.priority < message.priority; };
  messages.insert(std::ranges::find_if(messages, is_later), std::move(message));
  Notify(kReadable);
}

Message Queue::Take() {
  Message message = std::move(messages.front());
  messages.erase(messages.begin());
  if (Transfer* const sender = CompleteFirst(senders)) {
    Insert(std::move(sender->message));
  } else {
    Notify(kWritable);
  }
  return message;
}

long ReadName(UserAddress address, String& name) {
  RETURN_IF_ERROR(CopyStringIn(name, address, kLongestPath));
  if (name.empty()) return -ENOENT;
  if (name == "." || name == ".." || std::count(name.begin(), name.end(), '/') > 0) return -EACCES;
  return name.size() > kLongestName ? -ENAMETOOLONG : 0;
}

Queue* FindQueue(const String& name) {
  for (Queue& queue : named_queues.Find(KeyOfName(nullptr, name))) {
    if (queue.name == name) return &queue;
  }
  return nullptr;
}

long CreateQueue(String name, uint32_t mode, User<Attributes> attributes, Ref<Queue>& queue) {
  Attributes limits;
  if (attributes) RETURN_IF_ERROR(attributes.Read(limits));
  if (name_count == kMostQueues) return -ENOSPC;
  if (limits.most_messages <= 0 || limits.most_messages > kMostMessages ||
      limits.message_size <= 0 || limits.message_size > kLargestMessage) {
    return -EINVAL;
  }
  queue = MakeRef<Queue>(std::move(name), mode & 07777 & ~CreationMask(), limits);
  if (total_capacity > SoftLimit(RLIMIT_MSGQUEUE)) return -EMFILE;
  named_queues.Insert(*queue, queue->by_name, KeyOfName(nullptr, queue->name));
  queue->Retain();
  ++name_count;
  return 0;
}

long ReadDeadline(User<Timespec> time, Nanoseconds& deadline) {
  deadline = kNever;
  if (!time) return 0;
  const Nanoseconds wall_time = ReadTime(time);
  RETURN_IF_ERROR(wall_time);
  deadline = ToDeadline(CLOCK_REALTIME, wall_time);
  return 0;
}

void Queue::EndRegistration(Cause cause) {
  Registration ended = std::exchange(registration, {});
  const auto [value, signal, method] = ended.notification;
  if (ended.socket) {
    ended.cookie[sizeof ended.cookie - 1] = static_cast<uint8_t>(cause);
    PostToNetlinkSocket(*ended.socket, ended.cookie);
  } else if (ended.process != 0 && method == SIGEV_SIGNAL && cause == Cause::kMessage) {
    SignalProcess(ended.process, {.number = signal,
                                  .code = SI_MESGQ,
                                  .sender = ProcessId(),
                                  .user = kUserId,
                                  .value = value});
  }
}

long ReadRegistration(User<Notification> request, Registration& wanted) {
  RETURN_IF_ERROR(request.Read(wanted.notification));
  wanted.process = ProcessId();
  const auto [value, signal, method] = wanted.notification;
  if (method == SIGEV_SIGNAL) return signal == 0 || IsSignal(signal) ? 0 : -EINVAL;
  if (method != SIGEV_THREAD) return method == SIGEV_NONE ? 0 : -EINVAL;
  RETURN_IF_ERROR(CopyIn(wanted.cookie, value, sizeof wanted.cookie));
  RETURN_IF_ERROR(GetSocket(signal, wanted.socket));
  return wanted.socket->family() == AF_NETLINK ? 0 : -EINVAL;
}

}  // namespace

SYSTEM_CALL(mq_open, (UserAddress address, int flags, uint32_t mode, User<Attributes> attributes)) {
  String name;
  RETURN_IF_ERROR(ReadName(address, name));
  if (!Descriptors().HasRoom()) return -EMFILE;
  Ref<Queue> queue = FindQueue(name);
  if (queue) {
    if ((flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL)) return -EEXIST;
    if ((flags & 3) == 3) return -EINVAL;
  } else {
    if ((flags & O_CREAT) == 0) return -ENOENT;
    RETURN_IF_ERROR(CreateQueue(std::move(name), mode, attributes, queue));
  }
  return Descriptors().Add(MakeRef<QueueFile>(*queue, flags & (3 | O_NONBLOCK)), true);
}

SYSTEM_CALL(mq_unlink, (UserAddress address)) {
  String name;
  RETURN_IF_ERROR(ReadName(address, name));
  Queue* const queue = FindQueue(name);
  if (queue == nullptr) return -ENOENT;
  queue->by_name.Unlink();
  queue->Release();
  --name_count;
  return 0;
}

SYSTEM_CALL(mq_timedsend_time64, (int descriptor, UserAddress bytes, size_t size, unsigned priority,
                                  User<Timespec> timeout)) {
  Nanoseconds deadline;
  RETURN_IF_ERROR(ReadDeadline(timeout, deadline));
  if (priority >= kPriorities) return -EINVAL;
  const Ref<QueueFile> file = QueueFile::Find(descriptor);
  if (!file || !file->writable()) return -EBADF;
  Queue& queue = file->queue();
  if (size > queue.message_size) return -EMSGSIZE;
  Transfer transfer;
  transfer.message = {priority, Vector<uint8_t>(size)};
  RETURN_IF_ERROR(CopyIn(transfer.message.bytes.data(), bytes, size));
  RETURN_IF_ERROR(file->Await(kWritable, transfer, deadline));
  if (!transfer.done) queue.Put(std::move(transfer.message));
  return 0;
}

SYSTEM_CALL(mq_timedreceive_time64, (int descriptor, UserAddress bytes, size_t size,
                                     User<unsigned> priority, User<Timespec> timeout)) {
  Nanoseconds deadline;
  RETURN_IF_ERROR(ReadDeadline(timeout, deadline));
  const Ref<QueueFile> file = QueueFile::Find(descriptor);
  if (!file || !file->readable()) return -EBADF;
  Queue& queue = file->queue();
  if (size < queue.message_size) return -EMSGSIZE;
  Transfer transfer;
  RETURN_IF_ERROR(file->Await(kReadable, transfer, deadline));
  const Message message = transfer.done ? std::move(transfer.message) : queue.Take();
  if (priority) RETURN_IF_ERROR(priority.Write(message.priority));
  RETURN_IF_ERROR(CopyOut(bytes, message.bytes.data(), message.bytes.size()));
  return static_cast<long>(message.bytes.size());
}

SYSTEM_CALL(mq_notify, (int descriptor, User<Notification> request)) {
  Registration wanted;
  if (request) RETURN_IF_ERROR(ReadRegistration(request, wanted));
  const Ref<QueueFile> file = QueueFile::Find(descriptor);
  if (!file) return -EBADF;
  Queue& queue = file->queue();
  if (request) {
    if (queue.registration.process != 0) return -EBUSY;
    queue.registration = std::move(wanted);
  } else if (queue.registration.process == ProcessId()) {
    queue.EndRegistration(Cause::kRemoval);
  }
  return 0;
}

SYSTEM_CALL(mq_getsetattr, (int descriptor, User<Attributes> wanted, User<Attributes> previous)) {
  Attributes attributes;
  if (wanted) RETURN_IF_ERROR(wanted.Read(attributes));
  if ((attributes.flags & ~O_NONBLOCK) != 0) return -EINVAL;
  const Ref<QueueFile> file = QueueFile::Find(descriptor);
  if (!file) return -EBADF;
  const Queue& queue = file->queue();
  const Attributes before{file->flags() & O_NONBLOCK, static_cast<long>(queue.most_messages),
                          static_cast<long>(queue.message_size),
                          static_cast<long>(queue.messages.size())};
  if (wanted) file->set_flags((file->flags() & ~O_NONBLOCK) | static_cast<int>(attributes.flags));
  return previous ? previous.Write(before) : 0;
}

}  // namespace kernel
