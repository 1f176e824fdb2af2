// setsockopt and getsockopt. A table says which integer options exist and what values they take.
// The sockets look up those that have an effect here; the rest are tuning hints, and only stored.

#include <linux/net_tstamp.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <climits>

#include "net/socket.h"
#include "net/tcp_socket.h"
#include "net/unix_socket.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's net.core.rmem_max and wmem_max, and the least that it stores for each buffer.
constexpr int kLargestBuffer = 4 << 20;
constexpr int kSmallestReceiveBuffer = 2304;
constexpr int kSmallestSendBuffer = 4608;

// The size of Linux's struct tcp_info, and of the name of a congestion control.
constexpr size_t kTcpInfoSize = 232;
constexpr char kCongestionControl[16] = "cubic";

// The flags of SO_TIMESTAMPING that need no error queue.
constexpr int kReceiveTimestamps = SOF_TIMESTAMPING_RX_SOFTWARE | SOF_TIMESTAMPING_SOFTWARE |
                                   SOF_TIMESTAMPING_RX_HARDWARE | SOF_TIMESTAMPING_RAW_HARDWARE;

enum Kind : uint8_t {
  kFlag,       // any value but 0 is 1
  kAny,        // any value
  kRange,      // from `least` to `most`
  kOrInitial,  // the same, or -1 for the initial value
  kBuffer,
  kPrivileged,  // cannot be set, except to 0
};

struct Definition {
  uint16_t level;
  uint8_t name;
  Kind kind;
  int16_t initial = 0;
  int16_t least = 0;
  int most = 0;
};

constexpr Definition kDefinitions[] = {
    {SOL_SOCKET, SO_BROADCAST, kFlag},
    {SOL_SOCKET, SO_DEBUG, kPrivileged},
    {SOL_SOCKET, SO_DONTROUTE, kFlag},
    {SOL_SOCKET, SO_INCOMING_CPU, kAny, -1},
    {SOL_SOCKET, SO_KEEPALIVE, kFlag},
    {SOL_SOCKET, SO_MARK, kPrivileged},
    {SOL_SOCKET, SO_NO_CHECK, kFlag},
    {SOL_SOCKET, SO_OOBINLINE, kFlag},
    {SOL_SOCKET, SO_PASSCRED, kFlag},
    {SOL_SOCKET, SO_PRIORITY, kRange, 0, 0, 6},
    {SOL_SOCKET, SO_RCVBUF, kBuffer, 0, kSmallestReceiveBuffer},
    {SOL_SOCKET, SO_RCVBUFFORCE, kPrivileged},
    {SOL_SOCKET, SO_RCVLOWAT, kAny, 1},
    {SOL_SOCKET, SO_REUSEADDR, kFlag},
    {SOL_SOCKET, SO_REUSEPORT, kFlag},
    {SOL_SOCKET, SO_SNDBUF, kBuffer, 0, kSmallestSendBuffer},
    {SOL_SOCKET, SO_SNDBUFFORCE, kPrivileged},
    {SOL_SOCKET, SO_TIMESTAMP, kFlag},
    {SOL_SOCKET, SO_TIMESTAMPING, kAny},
    {SOL_SOCKET, SO_TIMESTAMPNS, kFlag},
    {IPPROTO_TCP, TCP_CORK, kFlag},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, kAny},
    {IPPROTO_TCP, TCP_FASTOPEN, kRange, 0, 0, INT_MAX},
    {IPPROTO_TCP, TCP_KEEPCNT, kRange, 9, 1, 127},
    {IPPROTO_TCP, TCP_KEEPIDLE, kRange, 7200, 1, 32767},
    {IPPROTO_TCP, TCP_KEEPINTVL, kRange, 75, 1, 32767},
    {IPPROTO_TCP, TCP_LINGER2, kAny, 60},
    {IPPROTO_TCP, TCP_MAXSEG, kRange, 536, 0, 32767},
    {IPPROTO_TCP, TCP_NODELAY, kFlag},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT, kAny},
    {IPPROTO_TCP, TCP_QUICKACK, kFlag, 1},
    {IPPROTO_TCP, TCP_SYNCNT, kRange, 6, 1, 127},
    {IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS, kRange, 0, 0, 1},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, kRange, 0, 0, INT_MAX},
    {IPPROTO_TCP, TCP_WINDOW_CLAMP, kAny},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, kFlag},
    {IPPROTO_IP, IP_FREEBIND, kFlag},
    {IPPROTO_IP, IP_MTU_DISCOVER, kRange, IP_PMTUDISC_WANT, 0, IP_PMTUDISC_OMIT},
    {IPPROTO_IP, IP_MULTICAST_ALL, kRange, 1, 0, 1},
    {IPPROTO_IP, IP_MULTICAST_LOOP, kFlag, 1},
    {IPPROTO_IP, IP_MULTICAST_TTL, kOrInitial, 1, 0, 255},
    {IPPROTO_IP, IP_PKTINFO, kFlag},
    {IPPROTO_IP, IP_RECVERR, kFlag},
    {IPPROTO_IP, IP_RECVTOS, kFlag},
    {IPPROTO_IP, IP_RECVTTL, kFlag},
    {IPPROTO_IP, IP_TOS, kAny},
    {IPPROTO_IP, IP_TRANSPARENT, kPrivileged},
    {IPPROTO_IP, IP_TTL, kOrInitial, 64, 1, 255},
    {IPPROTO_IPV6, IPV6_DONTFRAG, kFlag},
    {IPPROTO_IPV6, IPV6_FREEBIND, kFlag},
    {IPPROTO_IPV6, IPV6_MTU, kAny, 1500},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, kRange, IPV6_PMTUDISC_WANT, 0, IPV6_PMTUDISC_OMIT},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, kOrInitial, 1, 0, 255},
    {IPPROTO_IPV6, IPV6_MULTICAST_LOOP, kRange, 1, 0, 1},
    {IPPROTO_IPV6, IPV6_RECVERR, kFlag},
    {IPPROTO_IPV6, IPV6_RECVHOPLIMIT, kFlag},
    {IPPROTO_IPV6, IPV6_RECVPKTINFO, kFlag},
    {IPPROTO_IPV6, IPV6_RECVTCLASS, kFlag},
    {IPPROTO_IPV6, IPV6_TCLASS, kOrInitial, 0, 0, 255},
    {IPPROTO_IPV6, IPV6_TRANSPARENT, kPrivileged},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, kOrInitial, 64, 0, 255},
    {IPPROTO_IPV6, IPV6_V6ONLY, kFlag},
    {SOL_NETLINK, NETLINK_CAP_ACK, kFlag},
    {SOL_NETLINK, NETLINK_EXT_ACK, kFlag},
    {SOL_NETLINK, NETLINK_NO_ENOBUFS, kFlag},
};

bool IsInet(const Socket& socket) {
  return socket.family() == AF_INET || socket.family() == AF_INET6;
}

// Returns 0 if the socket has options at this level.
long CheckLevel(const Socket& socket, int level, int name, bool sets) {
  if (level != SOL_SOCKET && socket.family() == AF_UNIX) return -EOPNOTSUPP;
  const bool known = level == SOL_SOCKET || (level == IPPROTO_IP && IsInet(socket)) ||
                     (level == IPPROTO_IPV6 && socket.family() == AF_INET6) ||
                     (level == socket.protocol() && IsInet(socket)) ||
                     (level == SOL_NETLINK && socket.family() == AF_NETLINK);
  if (!known) return !sets && socket.family() == AF_INET ? -EOPNOTSUPP : -ENOPROTOOPT;
  return name < 0 || name > UINT8_MAX ? -ENOPROTOOPT : 0;
}

const Definition* Find(int level, int name) {
  for (const Definition& definition : kDefinitions) {
    if (definition.level == level && definition.name == name) return &definition;
  }
  return nullptr;
}

// Turns what a program passes into what is stored.
long Normalize(const Definition& option, int& value) {
  const int key = OptionKey(option.level, option.name);
  switch (option.kind) {
    case kFlag:
      value = value != 0;
      return 0;
    case kAny:
      if (key == OptionKey(SOL_SOCKET, SO_RCVLOWAT) && value <= 0) value = value < 0 ? INT_MAX : 1;
      if (key == OptionKey(IPPROTO_IP, IP_TOS)) value &= UINT8_MAX;
      if (key == OptionKey(SOL_SOCKET, SO_TIMESTAMPING) && (value & ~kReceiveTimestamps) != 0) {
        return -EINVAL;
      }
      return 0;
    case kOrInitial:
      if (value == -1) value = option.initial;
      [[fallthrough]];
    case kRange:
      if (value >= option.least && value <= option.most) return 0;
      return key == OptionKey(SOL_SOCKET, SO_PRIORITY) ? -EPERM : -EINVAL;
    case kBuffer:
      value = std::max<int>(2 * (value < 0 ? kLargestBuffer : std::min(value, kLargestBuffer)),
                            option.least);
      return 0;
    case kPrivileged:
      if (value == 0) return 0;
      return key == OptionKey(SOL_SOCKET, SO_DEBUG) ? -EACCES : -EPERM;
  }
  return 0;
}

long SetInteger(Socket& socket, int level, int name, UserAddress from, size_t size) {
  const Definition* const option = Find(level, name);
  if (option == nullptr) return socket.SetOtherOption(OptionKey(level, name), from, size);
  int value = 0;
  // IPv4's options may be one byte.
  if (size < sizeof value && (level != IPPROTO_IP || size == 0)) return -EINVAL;
  RETURN_IF_ERROR(CopyIn(&value, from, size < sizeof value ? 1 : sizeof value));
  RETURN_IF_ERROR(Normalize(*option, value));
  RETURN_IF_ERROR(socket.ApplyOption(level, name, value));
  socket.options().Set(level, name, value);
  return 0;
}

// A struct timeval with 64-bit fields has the layout of a Timespec.
long SetTimeout(Nanoseconds& timeout, UserAddress from, size_t size) {
  Timespec time;
  if (size < sizeof time) return -EINVAL;
  RETURN_IF_ERROR(User<Timespec>(from).Read(time));
  if (time.nanoseconds < 0 || time.nanoseconds >= 1'000'000) return -EDOM;
  time.nanoseconds *= 1000;
  timeout = time.seconds < 0 ? 0 : ToNanoseconds(time);
  if (time.seconds == 0 && time.nanoseconds == 0) timeout = kNever;
  return 0;
}

long SetCongestionControl(UserAddress from, size_t size) {
  char name[sizeof kCongestionControl] = {};
  if (size == 0) return -EINVAL;
  RETURN_IF_ERROR(CopyIn(name, from, std::min(size, sizeof name - 1)));
  return std::string_view(name) == kCongestionControl ? 0 : -ENOENT;
}

// Stores as much of a value as the program has room for.
class Answer {
 public:
  Answer(UserAddress to, size_t room, User<int> size) : to_(to), room_(room), size_(size) {}

  long PutBytes(const void* bytes, size_t size) const {
    size = std::min(size, room_);
    RETURN_IF_ERROR(CopyOut(to_, bytes, size));
    return size_.Write(static_cast<int>(size));
  }

  template <typename T>
  long Put(const T& value) const {
    return PutBytes(&value, sizeof value);
  }

  long PutTimeout(Nanoseconds timeout) const {
    Timespec time = ToTimespec(timeout == kNever ? 0 : timeout);
    time.nanoseconds /= 1000;
    return Put(time);
  }

 private:
  UserAddress to_;
  size_t room_;
  User<int> size_;
};

long GetTcpInfo(TcpSocket& socket, const Answer& answer) {
  union {
    uint8_t bytes[kTcpInfoSize];
    tcp_info fields;
  } info{};
  socket.Describe(info.fields);
  return answer.Put(info.bytes);
}

}  // namespace

SYSTEM_CALL(setsockopt, (int descriptor, int level, int name, UserAddress value, int length)) {
  Ref<Socket> socket;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  if (length < 0) return -EINVAL;
  RETURN_IF_ERROR(CheckLevel(*socket, level, name, true));
  const auto size = static_cast<size_t>(length);
  SocketOptions& options = socket->options();
  switch (OptionKey(level, name)) {
    case OptionKey(SOL_SOCKET, SO_RCVTIMEO):
      return SetTimeout(options.receive_timeout, value, size);
    case OptionKey(SOL_SOCKET, SO_SNDTIMEO):
      return SetTimeout(options.send_timeout, value, size);
    case OptionKey(SOL_SOCKET, SO_LINGER): {
      linger wanted;
      if (size < sizeof wanted) return -EINVAL;
      RETURN_IF_ERROR(User<linger>(value).Read(wanted));
      options.linger = {wanted.l_onoff != 0,
                        (wanted.l_onoff != 0 ? wanted : options.linger).l_linger};
      return 0;
    }
    case OptionKey(SOL_SOCKET, SO_BINDTODEVICE):
      return -EPERM;
    case OptionKey(IPPROTO_TCP, TCP_CONGESTION):
      return SetCongestionControl(value, size);
    case OptionKey(SOL_SOCKET, SO_TIMESTAMPING):
      if (socket->protocol() != IPPROTO_UDP) return -ENOPROTOOPT;
      [[fallthrough]];
    default:
      return SetInteger(*socket, level, name, value, size);
  }
}

SYSTEM_CALL(getsockopt, (int descriptor, int level, int name, UserAddress value, User<int> size)) {
  Ref<Socket> socket;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  RETURN_IF_ERROR(CheckLevel(*socket, level, name, false));
  int room = 0;
  RETURN_IF_ERROR(size.Read(room));
  if (room < 0) return -EINVAL;
  const Answer answer(value, static_cast<size_t>(room), size);
  const SocketOptions& options = socket->options();
  switch (OptionKey(level, name)) {
    case OptionKey(SOL_SOCKET, SO_TYPE):
      return answer.Put(socket->type());
    case OptionKey(SOL_SOCKET, SO_DOMAIN):
      return answer.Put(socket->family());
    case OptionKey(SOL_SOCKET, SO_PROTOCOL):
      return answer.Put(socket->protocol());
    case OptionKey(SOL_SOCKET, SO_ACCEPTCONN):
      return answer.Put(int{socket->IsListening()});
    case OptionKey(SOL_SOCKET, SO_ERROR):
      return answer.Put(socket->TakeError());
    case OptionKey(SOL_SOCKET, SO_SNDLOWAT):
      return answer.Put(1);
    case OptionKey(SOL_SOCKET, SO_RCVTIMEO):
      return answer.PutTimeout(options.receive_timeout);
    case OptionKey(SOL_SOCKET, SO_SNDTIMEO):
      return answer.PutTimeout(options.send_timeout);
    case OptionKey(SOL_SOCKET, SO_LINGER):
      return answer.Put(options.linger);
    case OptionKey(SOL_SOCKET, SO_BINDTODEVICE):
      return size.Write(0);
    case OptionKey(SOL_SOCKET, SO_PEERCRED):
      return answer.Put(socket->family() == AF_UNIX
                            ? static_cast<UnixSocket&>(*socket).peer_credentials()
                            : kNoCredentials);
    case OptionKey(IPPROTO_IP, IP_MULTICAST_IF):
    case OptionKey(IPPROTO_IPV6, IPV6_MULTICAST_IF):
      return answer.Put(options.Get(level, name));
    case OptionKey(IPPROTO_TCP, TCP_CONGESTION):
      return answer.Put(kCongestionControl);
    case OptionKey(IPPROTO_TCP, TCP_INFO):
      return GetTcpInfo(static_cast<TcpSocket&>(*socket), answer);
    default:
      const Definition* const option = Find(level, name);
      if (option == nullptr) return -ENOPROTOOPT;
      return answer.Put(
          options.Get(level, name, option->kind == kBuffer ? kDefaultBufferSize : option->initial));
  }
}

}  // namespace kernel
