#include "net/socket.h"

#include <linux/net_tstamp.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>

#include "fd/table.h"
#include "host/clock.h"
#include "net/interfaces.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

// The device number that Linux's socket file system usually has.
constexpr uint64_t kSocketDevice = 8;

constinit uint32_t last_inode = 0;

}  // namespace

int SocketOptions::Get(int level, int name, int initial) const {
  for (const Entry& entry : integers) {
    if (entry.level == level && entry.name == name) return entry.value;
  }
  return initial;
}

void SocketOptions::Set(int level, int name, int value) {
  for (Entry& entry : integers) {
    if (entry.level == level && entry.name == name) {
      entry.value = value;
      return;
    }
  }
  integers.push_back({static_cast<uint16_t>(level), static_cast<uint16_t>(name), value});
}

Socket::Socket(int family, int type, int protocol)
    : File(Kind::kSocket, O_RDWR),
      family_(static_cast<uint8_t>(family)),
      type_(static_cast<uint8_t>(type)),
      protocol_(static_cast<uint8_t>(protocol)),
      inode_(++last_inode) {}

long Socket::Listen(int) { return -EOPNOTSUPP; }
long Socket::Accept(Ref<Socket>&, SocketAddress*) { return -EOPNOTSUPP; }
long Socket::Shutdown(bool, bool) { return -EOPNOTSUPP; }
bool Socket::IsListening() const { return false; }
long Socket::ApplyOption(int, int, int) { return 0; }
long Socket::SetOtherOption(int, UserAddress, size_t) { return -ENOPROTOOPT; }
int Socket::TakeError() { return std::exchange(error_, 0); }
long Socket::UnreadBytes() { return -ENOTTY; }
long Socket::UnsentBytes() { return -ENOTTY; }
bool Socket::IsAtMark() { return false; }

long Socket::Read(IoVector& vector) {
  if (vector.remaining() == 0) return 0;
  IncomingMessage message;
  return Receive(vector, message);
}

long Socket::Write(IoVector& vector) { return Send(vector, {}); }

long Socket::Stat(Status& status) {
  status = {};
  status.mode = S_IFSOCK | 0777;
  status.device = kSocketDevice;
  status.inode = inode_;
  return 0;
}

long Socket::Ioctl(uint32_t request, UserAddress argument) {
  long result = 0;
  switch (request) {
    case FIONREAD:
      result = UnreadBytes();
      break;
    case TIOCOUTQ:
    case SIOCOUTQNSD:
      result = UnsentBytes();
      break;
    case SIOCATMARK:
      result = type_ == SOCK_STREAM ? IsAtMark() : -ENOTTY;
      break;
    default:
      return InterfaceIoctl(request, argument);
  }
  return result < 0 ? result : User<int>(argument).Write(static_cast<int>(result));
}

long Socket::BlockingCall::Wait(Events events, const char* purpose, Room room) {
  if (events == kWritable) socket_.lacked_room_ = true;
  if (!blocks()) return -EAGAIN;
  if (timeout_ == kNever) return Sleep(events, purpose, room);
  if (deadline_ == kNever) deadline_ = AddTimes(host::Now(), timeout_);
  const long result = Sleep(events, purpose, room);
  return result == -ETIMEDOUT ? -EAGAIN : NeverRestart(result);
}

long Socket::BlockingCall::Sleep(Events events, const char* purpose, Room room) {
  // A name may stand for another socket than at the last attempt.
  if (room.owner != room_owner_.get()) {
    place_.Leave();
    room_owner_ = room.owner;
  }
  if (room.line != nullptr) {
    TaskWaiter own(events | POLLERR | POLLHUP);
    socket_.waiters().Add(own);
    return place_.Wait(*room.line, deadline_, purpose);
  }
  // A peek may sleep on input that others could take, and SO_RCVLOWAT hides input from Readiness.
  if (events != kReadable || peeks_ || socket_.options_.Get(SOL_SOCKET, SO_RCVLOWAT, 1) > 1) {
    return socket_.WaitFor(events, purpose, deadline_);
  }
  return place_.Wait(socket_.receiving_, deadline_, purpose);
}

Events Socket::ShutdownEvents() const {
  Events events = error_ != 0 ? POLLERR : 0;
  if (input_shut_) events |= kReadable | POLLRDHUP | (output_shut_ ? POLLHUP : 0);
  return events;
}

size_t Socket::ReceiveTarget(size_t size, int flags) const {
  if ((flags & MSG_WAITALL) == 0) {
    size = std::min(size, static_cast<size_t>(options_.Get(SOL_SOCKET, SO_RCVLOWAT, 1)));
  }
  return std::max<size_t>(size, 1);
}

void Socket::PutTimestamp(IncomingMessage& message) const {
  const bool precise = options_.IsOn(SOL_SOCKET, SO_TIMESTAMPNS);
  const bool single = precise || options_.IsOn(SOL_SOCKET, SO_TIMESTAMP);
  const bool triple = (options_.Get(SOL_SOCKET, SO_TIMESTAMPING) & SOF_TIMESTAMPING_SOFTWARE) != 0;
  if (!single && !triple) return;
  Timespec now = ToTimespec(host::WallClock());
  // The other two are the hardware's.
  const Timespec times[] = {now, {}, {}};
  if (!precise) now.nanoseconds /= 1000;
  if (single) message.PutControl(SOL_SOCKET, precise ? SO_TIMESTAMPNS : SO_TIMESTAMP, now);
  if (triple) message.PutControl(SOL_SOCKET, SO_TIMESTAMPING, times);
}

long Socket::BrokenPipe(int flags) {
  if ((flags & MSG_NOSIGNAL) == 0) RaiseSignal(SIGPIPE);
  return -EPIPE;
}

long GetSocket(int descriptor, Ref<Socket>& socket) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (file->kind() != File::Kind::kSocket) return -ENOTSOCK;
  socket = static_cast<Socket*>(file.get());
  return 0;
}

long InstallSocket(const Ref<Socket>& socket, int flags) {
  if ((flags & SOCK_NONBLOCK) != 0) socket->set_flags(socket->flags() | O_NONBLOCK);
  return Descriptors().Add(socket, (flags & SOCK_CLOEXEC) != 0);
}

}  // namespace kernel
