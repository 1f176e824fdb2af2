// Sending and receiving on AF_UNIX sockets, with descriptors and credentials.

#include <algorithm>

#include "fd/table.h"
#include "net/unix_socket.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's SCM_MAX_FD.
constexpr size_t kMostRights = 253;

// As on Linux: what a message counts beyond its data, how much smaller than the send buffer a
// datagram must be, and about how many bytes of a stream go into one message.
constexpr size_t kOverhead = 768;
constexpr size_t kDatagramMargin = 32;
constexpr size_t kLargestPiece = 36'544;

long ReadRights(ConstBytes data, Vector<Ref<File>>& rights) {
  if (rights.size() + data.size() / sizeof(int) > kMostRights) return -EINVAL;
  for (; data.size() >= sizeof(int); data = data.subspan(sizeof(int))) {
    int descriptor = 0;
    std::memcpy(&descriptor, data.data(), sizeof descriptor);
    File* const file = Descriptors().Find(descriptor);
    if (file == nullptr) return -EBADF;
    rights.emplace_back(file);
  }
  return 0;
}

long ReadControl(ConstBytes control, Vector<Ref<File>>& rights) {
  ControlReader reader(control);
  long more = 0;
  while ((more = reader.Next()) > 0) {
    if (reader.level() != SOL_SOCKET) continue;
    if (reader.type() == SCM_RIGHTS) {
      RETURN_IF_ERROR(ReadRights(reader.data(), rights));
      continue;
    }
    // An ordinary user may claim only its own credentials.
    ucred claimed;
    const ucred own = OwnCredentials();
    if (reader.type() != SCM_CREDENTIALS || !reader.Read(claimed)) return -EINVAL;
    if (claimed.pid != own.pid || claimed.uid != own.uid || claimed.gid != own.gid) return -EPERM;
  }
  return more;
}

}  // namespace

UnixSocket::Message::~Message() {
  if (!sender) return;
  sender->in_flight -= cost;
  UnixSocket* const socket = sender->socket;
  if (socket != nullptr && socket->HasRoomToSend()) socket->waiters().Notify(kWritable);
}

size_t UnixSocket::send_buffer_size() const {
  return static_cast<size_t>(options_.Get(SOL_SOCKET, SO_SNDBUF, kDefaultBufferSize));
}

// As on Linux, a sender is woken only when three quarters of its buffer are free.
bool UnixSocket::HasRoomToSend() const { return self_->in_flight <= send_buffer_size() / 4; }

void UnixSocket::Enqueue(Message& message) {
  queue_.PushBack(message);
  ++queued_;
  waiters().Notify(kReadable);
}

void UnixSocket::DropFirst() {
  const Message* const message = queue_.PopFront();
  --queued_;
  if (message == urgent_) urgent_ = nullptr;
  self_->room.Notify();
  // This comes last, since closing a passed file may block.
  delete message;
}

void UnixSocket::DropAll() {
  while (!queue_.empty()) DropFirst();
}

long UnixSocket::NewMessage(IoVector& vector, size_t size, Vector<Ref<File>>& rights,
                            UnixSocket& receiver) {
  Buffer data(size);
  if (!data) return -ENOBUFS;
  vector.CopyIn(data.bytes());
  auto* const message = new Message;
  message->sender = self_;
  message->cost = size + kOverhead;
  message->data = std::move(data);
  message->rights.swap(rights);
  self_->in_flight += message->cost;
  receiver.Enqueue(*message);
  return 0;
}

long UnixSocket::Send(IoVector& vector, const OutgoingMessage& message) {
  Vector<Ref<File>> rights;
  RETURN_IF_ERROR(ReadControl(message.control, rights));
  if ((message.flags & MSG_OOB) != 0 && (type() != SOCK_STREAM || vector.remaining() == 0)) {
    return -EOPNOTSUPP;
  }
  return type() == SOCK_STREAM ? SendBytes(vector, message, rights)
                               : SendPacket(vector, message, rights);
}

long UnixSocket::SendBytes(IoVector& vector, const OutgoingMessage& message,
                           Vector<Ref<File>>& rights) {
  if (message.destination != nullptr && message.destination->size() > 0) {
    return peer_ ? -EISCONN : -EOPNOTSUPP;
  }
  if (!peer_) return -ENOTCONN;
  BlockingCall call(*this, options_.send_timeout, message.flags);
  for (bool waited = false;;) {
    if (output_shut_ || peer()->input_shut_) {
      if (vector.done() > 0) break;
      // A call that was waiting when the peer closed does not raise SIGPIPE.
      if (waited) return error_ != 0 ? ReportError() : -EPIPE;
      return BrokenPipe(message.flags);
    }
    if (vector.remaining() == 0) break;
    const size_t limit = send_buffer_size();
    waited = self_->in_flight >= limit;
    // With MSG_OOB the last byte is urgent, and goes into a message of its own.
    const size_t plain = vector.remaining() - ((message.flags & MSG_OOB) != 0 ? 1 : 0);
    const size_t size = std::clamp<size_t>(plain, 1, std::min(limit / 2, kLargestPiece));
    const long result = waited ? call.Wait(kWritable, "room to send on a connection")
                               : NewMessage(vector, size, rights, *peer());
    if (result < 0) return vector.DoneOr(result);
    if (plain == 0 && !waited) {
      // An earlier urgent byte that was not received becomes an ordinary one.
      peer()->urgent_ = peer()->queue_.back();
      peer()->waiters().Notify(POLLPRI);
    }
  }
  return static_cast<long>(vector.done());
}

long UnixSocket::SendPacket(IoVector& vector, const OutgoingMessage& message,
                            Vector<Ref<File>>& rights) {
  const SocketAddress* const destination =
      is_datagram() && message.destination != nullptr && message.destination->size() > 0
          ? message.destination
          : nullptr;
  if (destination == nullptr && !peer_) return error_ != 0 ? ReportError() : -ENOTCONN;
  RETURN_IF_ERROR(AutobindForCredentials());
  const size_t size = vector.remaining();
  if (size > send_buffer_size() - kDatagramMargin) return -EMSGSIZE;
  BlockingCall call(*this, options_.send_timeout, message.flags);
  for (;;) {
    if (error_ != 0) return ReportError();
    if (output_shut_) return -EPIPE;
    Ref<Endpoint> target;
    if (self_->in_flight < send_buffer_size()) {
      target = peer_;
      if (destination != nullptr) RETURN_IF_ERROR(Find(*destination, target));
      if (!target) return -ENOTCONN;
      UnixSocket* const receiver = target->socket;
      if (receiver == nullptr) {
        SetDatagramPeer(nullptr);
        return -ECONNREFUSED;
      }
      if (!MaySendTo(*receiver)) return -EPERM;
      if (receiver->input_shut_) return -EPIPE;
      if (!receiver->IsFullFor(*this)) {
        RETURN_IF_ERROR(NewMessage(vector, size, rights, *receiver));
        return static_cast<long>(size);
      }
      // After EAGAIN, edge-triggered waiters expect a notification.
      if (receiver == peer() && (!call.blocks() || options_.send_timeout != kNever))
        target->room.Add(relay_);
    }
    const Room room = {target ? &target->senders : nullptr, target.get()};
    RETURN_IF_ERROR(call.Wait(kWritable, "room to send a datagram", room));
  }
}

long UnixSocket::Receive(IoVector& vector, IncomingMessage& message) {
  if (!is_datagram() && !peer_) return type() == SOCK_STREAM ? -EINVAL : -ENOTCONN;
  if ((message.flags & MSG_OOB) != 0) return ReceiveUrgent(vector, message);
  return type() == SOCK_STREAM ? ReceiveBytes(vector, message) : ReceivePacket(vector, message);
}

long UnixSocket::ReceiveUrgent(IoVector& vector, IncomingMessage& message) {
  if (type() != SOCK_STREAM) return -EOPNOTSUPP;
  if (urgent_ == nullptr || options_.IsOn(SOL_SOCKET, SO_OOBINLINE)) return -EINVAL;
  vector.CopyOut(urgent_->data.bytes());
  if ((message.flags & MSG_PEEK) == 0) std::exchange(urgent_, nullptr)->consumed = 1;
  message.result_flags |= MSG_OOB;
  return 1;
}

bool UnixSocket::IsMark(const Message& message) const {
  return &message == urgent_ || message.consumed == message.data.size();
}

bool UnixSocket::IsAtMark() { return !listening_ && !queue_.empty() && IsMark(*queue_.front()); }

// Adds the sender's name and credentials, once for a call.
void UnixSocket::PutAncillary(const Message& from, IncomingMessage& message) const {
  if (message.source != nullptr && !from.sender->name.empty()) {
    StoreName(*from.sender, *message.source);
  }
  if (options_.IsOn(SOL_SOCKET, SO_PASSCRED)) {
    message.PutControl(SOL_SOCKET, SCM_CREDENTIALS, from.credentials);
  }
}

bool UnixSocket::CopyBytes(IoVector& vector, IncomingMessage& message) {
  const bool peeks = (message.flags & MSG_PEEK) != 0;
  const Message* const out_of_band = options_.IsOn(SOL_SOCKET, SO_OOBINLINE) ? nullptr : urgent_;
  // A read ends at the mark, and one that begins there passes it.
  if (IsAtMark()) {
    if (vector.done() > 0) return false;
    if (!peeks && (queue_.front() == out_of_band || queue_.front() != urgent_)) {
      DropFirst();
      return true;
    }
  }
  if (vector.done() == 0) PutAncillary(*queue_.front(), message);
  if (peeks) {
    for (const Message& each : queue_) {
      if (IsMark(each) && vector.done() > 0) break;
      if (&each == out_of_band) continue;
      vector.CopyOut(each.data.bytes().subspan(each.consumed));
      message.PutRights(each.rights);
      if (!each.rights.empty()) break;
    }
    return false;
  }
  Message& first = *queue_.front();
  first.consumed += vector.CopyOut(first.data.bytes().subspan(first.consumed));
  const Vector<Ref<File>> rights = std::exchange(first.rights, {});
  message.PutRights(rights);
  const int sender = first.credentials.pid;
  if (first.consumed == first.data.size()) DropFirst();
  // The credentials hold for all bytes of a read.
  if (!queue_.empty() && queue_.front()->credentials.pid != sender &&
      options_.IsOn(SOL_SOCKET, SO_PASSCRED)) {
    return false;
  }
  // A read ends with the bytes that carried descriptors.
  return rights.empty() && vector.remaining() > 0;
}

long UnixSocket::ReceiveBytes(IoVector& vector, IncomingMessage& message) {
  BlockingCall call(*this, options_.receive_timeout, message.flags);
  const size_t target = ReceiveTarget(vector.remaining(), message.flags);
  for (;;) {
    if (!queue_.empty()) {
      if (CopyBytes(vector, message)) continue;
      // A peek may have found nothing but marks.
      if (vector.done() > 0 || vector.remaining() == 0) break;
    }
    if (vector.done() >= target) break;
    if (error_ != 0) return vector.DoneOr(ReportError());
    if (input_shut_) break;
    if (const long result = call.Wait(kReadable, "data on a connection"); result < 0) {
      return vector.DoneOr(result);
    }
  }
  return static_cast<long>(vector.done());
}

long UnixSocket::ReceivePacket(IoVector& vector, IncomingMessage& message) {
  BlockingCall call(*this, options_.receive_timeout, message.flags);
  for (;;) {
    if (error_ != 0) return ReportError();
    if (!queue_.empty()) break;
    if (input_shut_ && (call.blocks() || !is_datagram())) return 0;
    RETURN_IF_ERROR(call.Wait(kReadable, "a datagram"));
  }
  const Message& first = *queue_.front();
  const long result = message.PutDatagram(first.data.bytes(), vector);
  PutTimestamp(message);
  PutAncillary(first, message);
  message.PutRights(first.rights);
  if ((message.flags & MSG_PEEK) == 0) DropFirst();
  return result;
}

long UnixSocket::UnreadBytes() {
  if (listening_) return -EINVAL;
  size_t size = 0;
  for (const Message& message : queue_) {
    size += message.data.size() - message.consumed;
    if (is_datagram()) break;
  }
  return static_cast<long>(size);
}

long UnixSocket::UnsentBytes() { return static_cast<long>(self_->in_flight); }

}  // namespace kernel
