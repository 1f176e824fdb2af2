// POSIX message queues, with Linux's default limits for an unprivileged user.

#include <signal.h>
#include <sys/stat.h>
#include <time.h>

#include <algorithm>
#include <utility>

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

  void Notify(Events events);
  // Notifies the registered process, if any, and forgets it.
  void EndRegistration(Cause cause);

  const String name;
  const uint32_t mode;
  const size_t most_messages;
  const size_t message_size;
  // In the order in which they are received.
  Vector<Message> messages;
  List<QueueFile> files;
  // A message that a waiting thread is about to receive causes no notification.
  size_t waiting_receivers = 0;
  Registration registration;
};

constinit Vector<Ref<Queue>> named_queues;

class QueueFile final : public File, public ListNode<> {
 public:
  QueueFile(Queue& queue, int flags) : File(Kind::kMessageQueue, flags), queue_(&queue) {
    queue.files.PushBack(*this);
  }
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
    return (queue_->messages.empty() ? 0 : kReadable) |
           (queue_->messages.size() < queue_->most_messages ? kWritable : 0);
  }

  void DescriptorClosed() override {
    if (queue_->registration.process == ProcessId()) queue_->EndRegistration(Cause::kRemoval);
  }

  // Waits until a message can be sent or received. A ready queue is no timeout or interruption.
  long Await(Events events, Nanoseconds deadline) {
    for (long result = 0; (Readiness(events) & events) == 0;) {
      RETURN_IF_ERROR(result);
      result = WaitFor(events, "a message queue", deadline);
    }
    return 0;
  }

 private:
  Ref<Queue> queue_;
};

void Queue::Notify(Events events) {
  for (QueueFile& file : files) file.waiters().Notify(events);
}

long ReadName(UserAddress address, String& name) {
  RETURN_IF_ERROR(CopyStringIn(name, address, kLongestPath));
  if (name.empty()) return -ENOENT;
  if (name == "." || name == ".." || std::count(name.begin(), name.end(), '/') > 0) return -EACCES;
  return name.size() > kLongestName ? -ENAMETOOLONG : 0;
}

Vector<Ref<Queue>>::iterator FindQueue(const String& name) {
  return std::find_if(named_queues.begin(), named_queues.end(),
                      [&](const Ref<Queue>& queue) { return queue->name == name; });
}

long CreateQueue(String name, uint32_t mode, User<Attributes> attributes, Ref<Queue>& queue) {
  Attributes limits;
  if (attributes) RETURN_IF_ERROR(attributes.Read(limits));
  if (named_queues.size() == kMostQueues) return -ENOSPC;
  if (limits.most_messages <= 0 || limits.most_messages > kMostMessages ||
      limits.message_size <= 0 || limits.message_size > kLargestMessage) {
    return -EINVAL;
  }
  queue = MakeRef<Queue>(std::move(name), mode & 07777 & ~CreationMask(), limits);
  if (total_capacity > SoftLimit(RLIMIT_MSGQUEUE)) return -EMFILE;
  named_queues.push_back(queue);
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
  Ref<Queue> queue;
  if (const auto found = FindQueue(name); found != named_queues.end()) {
    if ((flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL)) return -EEXIST;
    if ((flags & 3) == 3) return -EINVAL;
    queue = *found;
  } else {
    if ((flags & O_CREAT) == 0) return -ENOENT;
    RETURN_IF_ERROR(CreateQueue(std::move(name), mode, attributes, queue));
  }
  return Descriptors().Add(MakeRef<QueueFile>(*queue, flags & (3 | O_NONBLOCK)), true);
}

SYSTEM_CALL(mq_unlink, (UserAddress address)) {
  String name;
  RETURN_IF_ERROR(ReadName(address, name));
  const auto found = FindQueue(name);
  if (found == named_queues.end()) return -ENOENT;
  named_queues.erase(found);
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
  Message message{priority, Vector<uint8_t>(size)};
  RETURN_IF_ERROR(CopyIn(message.bytes.data(), bytes, size));
  RETURN_IF_ERROR(file->Await(kWritable, deadline));
  if (queue.messages.size() == queue.waiting_receivers) queue.EndRegistration(Cause::kMessage);
  queue.messages.insert(
      std::find_if(queue.messages.begin(), queue.messages.end(),
                   [&](const Message& other) { return other.priority < priority; }),
      std::move(message));
  queue.Notify(kReadable);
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
  ++queue.waiting_receivers;
  const long result = file->Await(kReadable, deadline);
  --queue.waiting_receivers;
  RETURN_IF_ERROR(result);
  const Message message = std::move(queue.messages.front());
  queue.messages.erase(queue.messages.begin());
  queue.Notify(kWritable);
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
