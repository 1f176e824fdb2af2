#include "net/unix_socket.h"

#include "fd/table.h"
#include "net/families.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's net.unix.max_dgram_qlen, as distributions set it.
constexpr int kLongestDatagramQueue = 512;

}  // namespace

UnixSocket::RoomRelay::RoomRelay(UnixSocket& owner)
    : Waiter(
          [](Waiter& waiter, Events) {
            waiter.Unlink();
            static_cast<RoomRelay&>(waiter).socket.waiters().Notify(kWritable);
            return false;
          },
          kAllEvents),
      socket(owner) {}

UnixSocket::UnixSocket(int type)
    : Socket(AF_UNIX, type, 0),
      self_(new Endpoint),
      backlog_(kLongestDatagramQueue),
      relay_(*this) {
  self_->socket = this;
}

UnixSocket::~UnixSocket() {
  Unregister();
  relay_.Unlink();
  self_->socket = nullptr;
  self_->room.Notify();
  if (UnixSocket* const other = peer(); other != nullptr && !is_datagram()) {
    other->input_shut_ = other->output_shut_ = true;
    if (!queue_.empty()) other->error_ = ECONNRESET;
    other->waiters().Notify(kStateChange);
  }
  for (const Message& message : queue_) {
    UnixSocket* const client = message.connection ? message.connection->peer() : nullptr;
    if (client != nullptr) client->error_ = ECONNRESET;
  }
  DropAll();
}

void UnixSocket::Pair(UnixSocket& one, UnixSocket& other) {
  one.peer_ = other.self_;
  other.peer_ = one.self_;
  one.peer_credentials_ = other.peer_credentials_ = OwnCredentials();
}

bool UnixSocket::MaySendTo(const UnixSocket& receiver) const {
  return !receiver.peer_ || receiver.peer() == this;
}

bool UnixSocket::IsFullFor(const UnixSocket& sender) const {
  return peer() != &sender && queued_ > backlog_;
}

bool UnixSocket::AnswersSenders(void* endpoint, Events) {
  const UnixSocket* const socket = static_cast<Endpoint*>(endpoint)->socket;
  return socket == nullptr || socket->input_shut_ || socket->queued_ <= socket->backlog_;
}

void UnixSocket::SetDatagramPeer(Ref<Endpoint> peer_endpoint) {
  UnixSocket* const former = peer();
  const bool changes = peer_ && peer_.get() != peer_endpoint.get();
  relay_.Unlink();
  peer_ = std::move(peer_endpoint);
  if (changes && !queue_.empty()) {
    // The former peer's datagrams are lost, and it is told so if it is connected to this socket.
    if (former != nullptr && former->peer() == this) {
      former->error_ = ECONNRESET;
      former->waiters().Notify(POLLERR);
    }
    DropAll();
  }
  if (changes) waiters().Notify(kWritable);
}

long UnixSocket::ConnectDatagrams(const SocketAddress& address) {
  Ref<Endpoint> found;
  if (address.family() != AF_UNSPEC) {
    RETURN_IF_ERROR(AutobindForCredentials());
    RETURN_IF_ERROR(Find(address, found));
    if (!MaySendTo(*found->socket)) return -EPERM;
  }
  SetDatagramPeer(std::move(found));
  return 0;
}

long UnixSocket::Connect(const SocketAddress& address) {
  if (is_datagram()) return ConnectDatagrams(address);
  RETURN_IF_ERROR(AutobindForCredentials());
  BlockingCall call(*this, options_.send_timeout, 0);
  Ref<Endpoint> found;
  for (;;) {
    RETURN_IF_ERROR(Find(address, found));
    if (!found->socket->listening_ || found->socket->input_shut_) return -ECONNREFUSED;
    if (!found->socket->IsFullFor(*this)) break;
    const Room room = {&found->senders, found.get()};
    RETURN_IF_ERROR(call.Wait(kWritable, "room in a listener's backlog", room));
  }
  if (peer_) return -EISCONN;
  if (listening_) return -EINVAL;
  UnixSocket& listener = *found->socket;
  auto* const request = new Message;
  request->connection = new UnixSocket(type());
  request->connection->self_->name = found->name;
  if (listener.options_.IsOn(SOL_SOCKET, SO_PASSCRED)) {
    request->connection->options_.Set(SOL_SOCKET, SO_PASSCRED, 1);
  }
  Pair(*this, *request->connection);
  // Those of the process that has called listen.
  peer_credentials_ = listener.peer_credentials_;
  listener.Enqueue(*request);
  return 0;
}

long UnixSocket::Listen(int backlog) {
  if (is_datagram()) return -EOPNOTSUPP;
  if (self_->name.empty() || peer_) return -EINVAL;
  backlog_ = backlog;
  listening_ = true;
  peer_credentials_ = OwnCredentials();
  self_->room.Notify();
  return 0;
}

long UnixSocket::Accept(Ref<Socket>& connection, SocketAddress* peer_address) {
  if (is_datagram()) return -EOPNOTSUPP;
  if (!listening_) return -EINVAL;
  BlockingCall call(*this, options_.receive_timeout, 0);
  while (queue_.empty()) {
    if (input_shut_ && call.blocks()) return -EINVAL;
    RETURN_IF_ERROR(call.Wait(kReadable, "a connection to accept"));
  }
  connection = queue_.front()->connection;
  DropFirst();
  return peer_address != nullptr ? connection->GetPeerName(*peer_address) : 0;
}

long UnixSocket::Shutdown(bool input, bool output) {
  input_shut_ |= input;
  output_shut_ |= output;
  waiters().Notify(kStateChange);
  if (input) self_->room.Notify();
  if (UnixSocket* const other = peer(); other != nullptr && !is_datagram()) {
    other->input_shut_ |= output;
    other->output_shut_ |= input;
    other->waiters().Notify(kStateChange);
  }
  return 0;
}

long UnixSocket::ApplyOption(int, int name, int) {
  if (name == SO_SNDBUF) waiters().Notify(kWritable);
  return 0;
}

Events UnixSocket::Readiness(Events interest) {
  Events events =
      ShutdownEvents() | (queue_.empty() ? 0 : kReadable) | (urgent_ != nullptr ? POLLPRI : 0);
  if (!is_datagram() && !listening_ && !peer_) events |= POLLHUP;
  if (listening_ || !HasRoomToSend()) return events;
  if (peer() != nullptr && peer()->IsFullFor(*this)) {
    if ((interest & kWritable) != 0) peer_->room.Add(relay_);
    return events;
  }
  return events | kWritable | POLLWRBAND;
}

long CreateUnixSocket(int type, int protocol, Ref<Socket>& socket) {
  if (protocol != 0 && protocol != PF_UNIX) return -EPROTONOSUPPORT;
  if (type == SOCK_RAW) type = SOCK_DGRAM;
  if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET) return -ESOCKTNOSUPPORT;
  socket = new UnixSocket(type);
  return 0;
}

SYSTEM_CALL(socketpair, (int family, int type, int protocol, User<int> descriptors)) {
  const int plain_type = type & ~kSocketFlags;
  if (plain_type < 0 || plain_type > SOCK_PACKET) return -EINVAL;
  if (!IsUserRange(descriptors.address(), 2 * sizeof(int))) return -EFAULT;
  if (family == AF_INET || family == AF_INET6 || family == AF_NETLINK) return -EOPNOTSUPP;
  if (family != AF_UNIX) return -EAFNOSUPPORT;
  Ref<Socket> ends[2];
  for (Ref<Socket>& end : ends) RETURN_IF_ERROR(CreateUnixSocket(plain_type, protocol, end));
  UnixSocket::Pair(static_cast<UnixSocket&>(*ends[0]), static_cast<UnixSocket&>(*ends[1]));
  const long first = InstallSocket(ends[0], type);
  RETURN_IF_ERROR(first);
  const long second = InstallSocket(ends[1], type);
  if (second < 0) {
    Descriptors().Close(static_cast<int>(first));
    return second;
  }
  const int numbers[] = {static_cast<int>(first), static_cast<int>(second)};
  return CopyOut(descriptors.address(), numbers, sizeof numbers);
}

}  // namespace kernel
