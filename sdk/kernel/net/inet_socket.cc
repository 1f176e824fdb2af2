#include "net/inet_socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include "host/simulator.h"
#include "system_call.h"

namespace kernel {
namespace {

// RFC 2133's sockaddr_in6 has no scope.
constexpr size_t kShortestIpv6Address = 24;

}  // namespace

InetSocket::InputWaiter::InputWaiter(InetSocket& owner)
    : Waiter(
          [](Waiter& waiter, Events) {
            InetSocket& target = static_cast<InputWaiter&>(waiter).socket;
            if (target.waiters().empty()) target.reads_ahead_ = false;
            target.InputArrived();
            return false;
          },
          kReadable),
      socket(owner) {}

InetSocket::InetSocket(int family, int type)
    : Socket(family, type, type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP),
      host_(type == SOCK_STREAM ? host::Socket::Transport::kTcp : host::Socket::Transport::kUdp),
      input_waiter_(*this),
      input_event_(input_queue_, kReadable),
      output_event_(waiters(), kWritable) {
  input_queue_.Add(input_waiter_);
}

bool InetSocket::ipv6_only() const { return options_.IsOn(IPPROTO_IPV6, IPV6_V6ONLY); }

long InetSocket::Parse(const SocketAddress& address, IpEndpoint& endpoint) const {
  // An IPv6 socket for datagrams also takes a peer's address as a sockaddr_in.
  const bool ipv4 = family() == AF_INET || (type() == SOCK_DGRAM && address.family() == AF_INET);
  if (address.size() < (ipv4 ? sizeof(sockaddr_in) : kShortestIpv6Address)) return -EINVAL;
  if (ipv4) {
    const auto in = address.As<sockaddr_in>();
    endpoint = {IpAddress::FromIpv4(&in.sin_addr), __builtin_bswap16(in.sin_port)};
  } else {
    const auto in = address.As<sockaddr_in6>();
    endpoint = {IpAddress::FromIpv6(in.sin6_addr.s6_addr), __builtin_bswap16(in.sin6_port)};
  }
  // Old programs leave the family of an IPv4 address at zero.
  const bool unspecified =
      ipv4 && address.family() == AF_UNSPEC && (type() == SOCK_DGRAM || endpoint.address.IsAny());
  return address.family() == (ipv4 ? AF_INET : AF_INET6) || unspecified ? 0 : -EAFNOSUPPORT;
}

long InetSocket::ParsePeer(const SocketAddress& address, IpEndpoint& peer) const {
  RETURN_IF_ERROR(Parse(address, peer));
  if (peer.address.IsAny()) peer.address = IpAddress::Loopback(peer.address.family);
  if (peer.address.family == AF_INET && ipv6_only()) return -ENETUNREACH;
  const bool is_for_many = peer.address.IsMulticast() || peer.address.IsBroadcast();
  return is_for_many && type() == SOCK_STREAM ? -ENETUNREACH : 0;
}

void InetSocket::Format(const IpEndpoint& endpoint, SocketAddress& address) const {
  if (family() == AF_INET) {
    sockaddr_in in{};
    in.sin_family = AF_INET;
    in.sin_port = __builtin_bswap16(endpoint.port);
    std::memcpy(&in.sin_addr, endpoint.address.bytes, sizeof in.sin_addr);
    address.Assign(&in, sizeof in);
  } else {
    sockaddr_in6 in{};
    in.sin6_family = AF_INET6;
    in.sin6_port = __builtin_bswap16(endpoint.port);
    endpoint.address.ToIpv6(in.sin6_addr.s6_addr);
    address.Assign(&in, sizeof in);
  }
}

long InetSocket::Bind(const SocketAddress& address) {
  IpEndpoint local;
  if (family() == AF_INET6 && address.family() == AF_INET) {
    return address.size() < kShortestIpv6Address ? -EINVAL : -EAFNOSUPPORT;
  }
  RETURN_IF_ERROR(Parse(address, local));
  if (bound_ || (local.address.family == AF_INET && ipv6_only())) return -EINVAL;
  const bool is_for_many = local.address.IsMulticast() || local.address.IsBroadcast();
  if (is_for_many && type() == SOCK_STREAM) return -EADDRNOTAVAIL;
  if (local.address.family != host_.family()) RETURN_IF_ERROR(Reopen(local.address.family));
  return BindTo(local);
}

long InetSocket::Autobind() { return bound_ ? 0 : BindTo({IpAddress::Any(host_.family()), 0}); }

long InetSocket::BindTo(const IpEndpoint& local) {
  if (options_.IsOn(SOL_SOCKET, SO_REUSEADDR)) host_.Request(host::SocketRequest::kReuseAddress);
  if (options_.IsOn(SOL_SOCKET, SO_REUSEPORT)) host_.Request(host::SocketRequest::kReusePort);
  long result = -EINVAL;
  if (local.address == IpAddress::Any(AF_INET6) && !ipv6_only()) {
    // See host/extensions.h. Other hosts call this an invalid argument.
    result = host_.Bind({IpAddress::Any(AF_INET), local.port});
  }
  // A policy may allow the IPv6 address alone.
  if (result == -EINVAL || result == -EACCES) result = host_.Bind(local);
  bound_ = result == 0;
  return result;
}

long InetSocket::Reopen(int host_family) {
  IpEndpoint local;
  if (bound_) {
    RETURN_IF_ERROR(host_.LocalEndpoint(local));
    if (local.address.family != host_family) {
      if (!local.address.IsAny()) return host_family == AF_INET ? -ENETUNREACH : -EAFNOSUPPORT;
      local.address = IpAddress::Any(host_family);
    }
  }
  input_event_.Reset();
  output_event_.Reset();
  RETURN_IF_ERROR(host_.Open(host_family));
  for (const auto& [level, name, value] : options_.integers) ApplyToHost(level, name, value);
  return std::exchange(bound_, false) ? BindTo(local) : 0;
}

long InetSocket::GetName(SocketAddress& address) {
  IpEndpoint local{IpAddress::Any(family()), 0};
  // This fails for a socket without an address.
  host_.LocalEndpoint(local);
  Format(local, address);
  return 0;
}

long InetSocket::ApplyOption(int level, int name, int value) {
  if (level == IPPROTO_IPV6 && name == IPV6_V6ONLY && bound_) return -EINVAL;
  if (level == SOL_SOCKET && name == SO_RCVLOWAT) waiters().Notify(kReadable);
  return ApplyToHost(level, name, value);
}

long InetSocket::ApplyToHost(int level, int name, int value) {
  using Option = host::Socket::Option;
  const auto number = static_cast<uint32_t>(value);
  switch (OptionKey(level, name)) {
    case OptionKey(SOL_SOCKET, SO_KEEPALIVE):
      return host_.SetOption(Option::kKeepAlive, number);
    // Linux stores twice the size, to allow for its bookkeeping.
    case OptionKey(SOL_SOCKET, SO_RCVBUF):
      return host_.SetOption(Option::kReceiveBuffer, number / 2);
    case OptionKey(SOL_SOCKET, SO_SNDBUF):
      return host_.SetOption(Option::kSendBuffer, number / 2);
    case OptionKey(IPPROTO_TCP, TCP_KEEPIDLE):
      return host_.SetOption(Option::kKeepAliveIdle, number);
    case OptionKey(IPPROTO_TCP, TCP_KEEPINTVL):
      return host_.SetOption(Option::kKeepAliveInterval, number);
    case OptionKey(IPPROTO_TCP, TCP_KEEPCNT):
      return host_.SetOption(Option::kKeepAliveCount, number);
    case OptionKey(IPPROTO_TCP, TCP_USER_TIMEOUT):
      if (!host::AnnounceUserTimeout(number)) return 0;
      return host_.SetOption(Option::kKeepAlive, options_.IsOn(SOL_SOCKET, SO_KEEPALIVE));
    case OptionKey(IPPROTO_IP, IP_TTL):
    case OptionKey(IPPROTO_IPV6, IPV6_UNICAST_HOPS):
      // WASI has no hop limit of 0.
      return host_.SetOption(Option::kHopLimit, std::max(number, 1U));
    default:
      return 0;
  }
}

void InetSocket::WatchOutput() {
  if (!output_event_.has_pollable()) output_event_.Reset(host_.SubscribeToOutput());
  output_event_.Arm();
}

}  // namespace kernel
