// NETLINK_ROUTE sockets. They talk only to the kernel, which answers within the call that sends.

#include "net/families.h"
#include "net/route_messages.h"
#include "process/identity.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's first choice for a port is the process id. Its further ones are negative.
constexpr uint32_t kFirstOtherPort = static_cast<uint32_t>(-4097);

class NetlinkSocket;
constinit List<NetlinkSocket> bound_sockets;

void StoreAddress(uint32_t port, uint32_t groups, SocketAddress& address) {
  const sockaddr_nl stored{AF_NETLINK, 0, port, groups};
  address.Assign(&stored, sizeof stored);
}

long CheckAddress(const SocketAddress& address) {
  return address.size() < sizeof(sockaddr_nl) || address.family() != AF_NETLINK ? -EINVAL : 0;
}

// An ordinary user may send to the kernel only.
long CheckDestination(const SocketAddress& address) {
  RETURN_IF_ERROR(CheckAddress(address));
  const auto destination = address.As<sockaddr_nl>();
  return destination.nl_pid != 0 || destination.nl_groups != 0 ? -EPERM : 0;
}

class NetlinkSocket final : public Socket, public ListNode<> {
 public:
  explicit NetlinkSocket(int type) : Socket(AF_NETLINK, type, NETLINK_ROUTE) {}

  ~NetlinkSocket() override {
    while (!answers_.empty()) delete answers_.front();
  }

  long Bind(const SocketAddress& address) override {
    RETURN_IF_ERROR(CheckAddress(address));
    const auto wanted = address.As<sockaddr_nl>();
    if (port_ != 0 && wanted.nl_pid != port_) return -EINVAL;
    if (port_ == 0 && wanted.nl_pid != 0 && !TakePort(wanted.nl_pid)) return -EADDRINUSE;
    Autobind();
    groups_ = wanted.nl_groups;
    return 0;
  }

  long Connect(const SocketAddress& address) override {
    if (address.family() == AF_UNSPEC) return 0;
    RETURN_IF_ERROR(CheckDestination(address));
    Autobind();
    return 0;
  }

  long GetName(SocketAddress& address) override {
    StoreAddress(port_, groups_, address);
    return 0;
  }

  long GetPeerName(SocketAddress& address) override {
    StoreAddress(0, 0, address);
    return 0;
  }

  long Send(IoVector& vector, const OutgoingMessage& message) override {
    if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
    if (vector.remaining() == 0) return -ENODATA;
    if (message.destination != nullptr) RETURN_IF_ERROR(CheckDestination(*message.destination));
    if (vector.remaining() > kDefaultBufferSize) return -EMSGSIZE;
    Autobind();
    Vector<uint8_t> requests(vector.remaining());
    vector.CopyIn(requests);
    nlmsghdr header;
    for (ConstBytes rest = requests; rest.size() >= sizeof header;) {
      std::memcpy(&header, rest.data(), sizeof header);
      const size_t size = header.nlmsg_len;
      if (size < sizeof header || size > rest.size()) break;
      Enqueue(AnswerRouteRequest(header, rest.first(size).subspan(sizeof header), port_));
      rest = rest.subspan(std::min<size_t>(NLMSG_ALIGN(size), rest.size()));
    }
    return static_cast<long>(requests.size());
  }

  long Receive(IoVector& vector, IncomingMessage& message) override {
    if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
    BlockingCall call(*this, options_.receive_timeout, message.flags);
    if (error_ != 0) return ReportError();
    while (answers_.empty()) RETURN_IF_ERROR(call.Wait(kReadable, "a netlink message"));
    const Answer* const answer = answers_.front();
    const long result = message.PutDatagram(answer->bytes, vector);
    if (message.source != nullptr) StoreAddress(0, 0, *message.source);
    if ((message.flags & MSG_PEEK) == 0) {
      queued_size_ -= answer->bytes.size();
      delete answer;
    }
    return result;
  }

  // Interfaces and routes never change, so the groups have nothing to announce.
  long SetOtherOption(int key, UserAddress, size_t) override {
    const bool known = key == OptionKey(SOL_NETLINK, NETLINK_ADD_MEMBERSHIP) ||
                       key == OptionKey(SOL_NETLINK, NETLINK_DROP_MEMBERSHIP);
    return known ? 0 : -ENOPROTOOPT;
  }

  Events Readiness(Events) override {
    return ShutdownEvents() | kWritable | (answers_.empty() ? 0 : kReadable);
  }

  void Enqueue(Vector<uint8_t> bytes) {
    if (bytes.empty()) return;
    if (queued_size_ < kDefaultBufferSize) {
      auto* const answer = new Answer;
      queued_size_ += bytes.size();
      answer->bytes = std::move(bytes);
      answers_.PushBack(*answer);
    } else {
      error_ = ENOBUFS;
    }
    waiters().Notify(kReadable);
  }

 private:
  struct Answer : Allocated, ListNode<> {
    Vector<uint8_t> bytes;
  };

  bool TakePort(uint32_t port) {
    for (const NetlinkSocket& other : bound_sockets) {
      if (other.port_ == port) return false;
    }
    port_ = port;
    bound_sockets.PushBack(*this);
    return true;
  }

  void Autobind() {
    if (port_ != 0 || TakePort(ProcessId())) return;
    uint32_t port = kFirstOtherPort;
    while (!TakePort(port)) --port;
  }

  uint32_t port_ = 0;
  uint32_t groups_ = 0;
  List<Answer> answers_;
  size_t queued_size_ = 0;
};

}  // namespace

void PostToNetlinkSocket(Socket& socket, ConstBytes message) {
  static_cast<NetlinkSocket&>(socket).Enqueue({message.begin(), message.end()});
}

long CreateNetlinkSocket(int type, int protocol, Ref<Socket>& socket) {
  if (protocol != NETLINK_ROUTE) return -EPROTONOSUPPORT;
  socket = new NetlinkSocket(type);
  return 0;
}

}  // namespace kernel
