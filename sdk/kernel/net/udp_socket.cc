#include "net/udp_socket.h"

#include <netinet/in.h>

#include "net/interfaces.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr size_t kLargestPayload = 65'527;

// What a kept datagram counts beyond its payload.
constexpr size_t kOverhead = 128;

// The network carries neither the sender's hop limit nor its traffic class.
constexpr int kArrivingHopLimit = 64;

// Finds the source address and the interface that IP_PKTINFO or IPV6_PKTINFO asks for; AF_UNSPEC
// and 0 if there are none.
long FindSource(ConstBytes control, IpAddress& source, int& interface) {
  ControlReader reader(control);
  long more = 0;
  while ((more = reader.Next()) > 0) {
    if (reader.level() == IPPROTO_IP && reader.type() == IP_PKTINFO) {
      in_pktinfo info;
      if (!reader.Read(info)) return -EINVAL;
      source = IpAddress::FromIpv4(&info.ipi_spec_dst);
      interface = info.ipi_ifindex;
    } else if (reader.level() == IPPROTO_IPV6 && reader.type() == IPV6_PKTINFO) {
      in6_pktinfo info;
      if (!reader.Read(info)) return -EINVAL;
      source = IpAddress::FromIpv6(info.ipi6_addr.s6_addr);
      interface = static_cast<int>(info.ipi6_ifindex);
    } else if (reader.level() == IPPROTO_UDP) {
      // Ignoring UDP_SEGMENT would send one datagram in place of several.
      return -EINVAL;
    }
    if (interface < 0 || interface > kEthernetIndex) return -ENODEV;
  }
  if (source.IsAny()) source = {};
  return more;
}

}  // namespace

UdpSocket::~UdpSocket() {
  while (!kept_.empty()) DropFirst();
}

long UdpSocket::OpenStreams(const IpEndpoint* peer) {
  RETURN_IF_ERROR(Autobind());
  input_event_.Reset();
  output_event_.Reset();
  // Linux connects to port 0, from which nothing comes. Programs do so to find their own address.
  IpEndpoint reachable = peer != nullptr ? *peer : IpEndpoint();
  reachable.port = std::max<uint16_t>(reachable.port, 1);
  RETURN_IF_ERROR(host_.OpenStreams(peer != nullptr ? &reachable : nullptr));
  input_event_.Reset(host_.SubscribeToInput());
  if (!waiters().empty()) input_event_.Arm();
  return 0;
}

long UdpSocket::Bind(const SocketAddress& address) {
  const int host_family = host_.family();
  RETURN_IF_ERROR(InetSocket::Bind(address));
  named_by_program_ = true;
  if (host_.family() != host_family) AnnounceGroups();
  return OpenStreams(nullptr);
}

long UdpSocket::ParseDestination(const SocketAddress& address, IpEndpoint& destination) const {
  RETURN_IF_ERROR(ParsePeer(address, destination));
  const bool broadcasts = destination.address.IsBroadcast();
  if (broadcasts && !options_.IsOn(SOL_SOCKET, SO_BROADCAST)) return -EACCES;
  // Only backtab has a poll set. Other hosts would not know the socket's options.
  const bool is_for_many = broadcasts || destination.address.IsMulticast();
  return is_for_many && !host::HasPollSet() ? -ENETUNREACH : 0;
}

long UdpSocket::Connect(const SocketAddress& address) {
  if (address.family() == AF_UNSPEC) {
    if (!std::exchange(connected_, false)) return 0;
    if (named_by_program_) return OpenStreams(nullptr);
    // As on Linux, the socket gives up a port that the kernel has chosen.
    bound_ = false;
    RETURN_IF_ERROR(Reopen(host_.family()));
    AnnounceGroups();
    return 0;
  }
  IpEndpoint peer;
  RETURN_IF_ERROR(ParseDestination(address, peer));
  if (const long result = OpenStreams(&peer); result < 0) {
    OpenStreams(peer_if_connected());
    return result;
  }
  connected_ = true;
  peer_ = peer;
  return 0;
}

long UdpSocket::GetPeerName(SocketAddress& address) {
  if (!connected_ || peer_.port == 0) return -ENOTCONN;
  Format(peer_, address);
  return 0;
}

long UdpSocket::Shutdown(bool input, bool output) {
  // As on Linux, this has its effect even if it fails.
  input_shut_ |= input;
  output_shut_ |= output;
  waiters().Notify(kStateChange);
  return connected_ ? 0 : -ENOTCONN;
}

Events UdpSocket::TakeOne() {
  if (!host_.has_streams()) return 0;
  auto* const kept = new Kept;
  const long result = host_.Receive(kept->datagram);
  if (result < 0) {
    delete kept;
    if (result == -EAGAIN) {
      input_event_.Arm();
      return 0;
    }
    KeepError(result);
    return POLLERR;
  }
  if (WantsDestination()) kept->destination = host_.LastDestination();
  kept_.PushBack(*kept);
  kept_size_ += kept->datagram.payload().size() + kOverhead;
  return kReadable;
}

bool UdpSocket::IsFull() const {
  return kept_size_ >= static_cast<size_t>(options_.Get(SOL_SOCKET, SO_RCVBUF, kDefaultBufferSize));
}

void UdpSocket::ReadAhead(bool notifies) {
  while (!IsFull()) {
    const Events taken = TakeOne();
    if (notifies) waiters().Notify(taken);
    if (taken == POLLERR) input_event_.Arm();
    if (taken != kReadable) break;
  }
}

void UdpSocket::DropFirst() {
  const Kept* const kept = kept_.PopFront();
  kept_size_ -= kept->datagram.payload().size() + kOverhead;
  delete kept;
}

void UdpSocket::InputArrived() {
  if (reads_ahead_) return ReadAhead(true);
  waiters().Notify(kReadable);
}

Events UdpSocket::Readiness(Events interest) {
  // An error can only be seen by receiving, so a waiter that does not receive needs reading ahead.
  const bool looks_ahead = (interest & kEdges) != 0 || (interest & (kReadable | kWritable)) == 0;
  reads_ahead_ |= looks_ahead;
  if (host_.has_streams() && (looks_ahead || kept_.empty()) && !IsFull() && input_event_.Check()) {
    if (reads_ahead_) {
      ReadAhead(false);
    } else {
      TakeOne();
    }
  }
  return ShutdownEvents() | kWritable | (kept_.empty() ? 0 : kReadable);
}

int UdpSocket::TakeError() {
  if (error_ == 0 && !IsFull()) waiters().Notify(TakeOne());
  return Socket::TakeError();
}

long UdpSocket::UnreadBytes() {
  if (kept_.empty()) waiters().Notify(TakeOne());
  return kept_.empty() ? 0 : static_cast<long>(kept_.front()->datagram.payload().size());
}

long UdpSocket::UnsentBytes() { return 0; }

bool UdpSocket::WantsDestination() const {
  return options_.IsOn(IPPROTO_IP, IP_PKTINFO) || options_.IsOn(IPPROTO_IPV6, IPV6_RECVPKTINFO);
}

void UdpSocket::PutControl(const Kept& kept, IncomingMessage& message) {
  PutTimestamp(message);
  const IpAddress& source = kept.datagram.source().address;
  IpAddress local = kept.destination;
  // It is the wildcard if the host does not know, or the option was set after the datagram was
  // taken.
  if (WantsDestination() && (local.IsAny() || local.IsMulticast() || local.IsBroadcast())) {
    local = AddressOf(source.IsLoopback() ? kLoopbackIndex : kEthernetIndex, source.family);
  }
  const IpAddress& destination = kept.destination.IsAny() ? local : kept.destination;
  const int index = local.IsLoopback() ? kLoopbackIndex : kEthernetIndex;
  if (options_.IsOn(IPPROTO_IPV6, IPV6_RECVPKTINFO)) {
    in6_pktinfo info{};
    destination.ToIpv6(info.ipi6_addr.s6_addr);
    info.ipi6_ifindex = static_cast<unsigned>(index);
    message.PutControl(IPPROTO_IPV6, IPV6_PKTINFO, info);
  }
  if (source.family == AF_INET6) {
    if (options_.IsOn(IPPROTO_IPV6, IPV6_RECVHOPLIMIT)) {
      message.PutControl(IPPROTO_IPV6, IPV6_HOPLIMIT, kArrivingHopLimit);
    }
    if (options_.IsOn(IPPROTO_IPV6, IPV6_RECVTCLASS))
      message.PutControl(IPPROTO_IPV6, IPV6_TCLASS, 0);
    return;
  }
  if (options_.IsOn(IPPROTO_IP, IP_PKTINFO)) {
    in_pktinfo info{};
    info.ipi_ifindex = index;
    std::memcpy(&info.ipi_addr, destination.bytes, sizeof info.ipi_addr);
    std::memcpy(&info.ipi_spec_dst, local.bytes, sizeof info.ipi_spec_dst);
    message.PutControl(IPPROTO_IP, IP_PKTINFO, info);
  }
  if (options_.IsOn(IPPROTO_IP, IP_RECVTTL))
    message.PutControl(IPPROTO_IP, IP_TTL, kArrivingHopLimit);
  if (options_.IsOn(IPPROTO_IP, IP_RECVTOS)) message.PutControl(IPPROTO_IP, IP_TOS, uint8_t{0});
}

long UdpSocket::Receive(IoVector& vector, IncomingMessage& message) {
  if ((message.flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  BlockingCall call(*this, options_.receive_timeout, message.flags);
  const bool peeks = (message.flags & MSG_PEEK) != 0;
  for (;;) {
    if (error_ == 0 && kept_.empty() && TakeOne() == kReadable && peeks)
      waiters().Notify(kReadable);
    if (error_ != 0) return ReportError();
    if (!kept_.empty()) break;
    if (input_shut_ && call.blocks()) return 0;
    RETURN_IF_ERROR(call.Wait(kReadable, "a datagram"));
  }
  const Kept& kept = *kept_.front();
  const long result = message.PutDatagram(kept.datagram.payload(), vector);
  if (message.source != nullptr) Format(kept.datagram.source(), *message.source);
  PutControl(kept, message);
  if (!peeks) DropFirst();
  if (reads_ahead_ && !IsFull()) input_event_.Arm();
  return result;
}

long UdpSocket::Transmit(ConstBytes payload, const IpEndpoint& destination,
                         const OutgoingMessage& message) {
  IpAddress source;
  int interface = 0;
  RETURN_IF_ERROR(FindSource(message.control, source, interface));
  if (destination.address.IsMulticast() && source.family == AF_UNSPEC) {
    // The host takes the interface from the source address.
    if (interface == 0) interface = multicast_interface_;
    if (interface != 0) source = AddressOf(interface, destination.address.family);
  }
  BlockingCall call(*this, options_.send_timeout, message.flags);
  for (;;) {
    // WASI's connected sockets send to their peer only.
    const bool elsewhere = connected_ && destination != peer_;
    if (elsewhere || !host_.has_streams())
      RETURN_IF_ERROR(OpenStreams(elsewhere ? nullptr : peer_if_connected()));
    const long result =
        host_.Send(payload, destination, source.family != AF_UNSPEC ? &source : nullptr);
    if (elsewhere) OpenStreams(peer_if_connected());
    if (result != -EAGAIN) return result < 0 ? result : static_cast<long>(payload.size());
    WatchOutput();
    RETURN_IF_ERROR(call.Wait(kWritable, "room to send a datagram"));
  }
}

long UdpSocket::Send(IoVector& vector, const OutgoingMessage& message) {
  if (vector.remaining() > kLargestPayload) return -EMSGSIZE;
  if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
  IpEndpoint destination = peer_;
  if (message.destination != nullptr) {
    RETURN_IF_ERROR(ParseDestination(*message.destination, destination));
  } else if (!connected_) {
    return -EDESTADDRREQ;
  }
  if (destination.port == 0) return -EINVAL;
  if (error_ != 0) return ReportError();
  if (output_shut_) return -EPIPE;
  const bool continues = (message.flags & MSG_MORE) != 0;
  if (!continues && corked_.empty() && vector.contiguous() == vector.remaining()) {
    return vector.Drain([&](ConstBytes bytes) { return Transmit(bytes, destination, message); });
  }
  // The datagram has several parts. It goes where the first call said.
  const size_t size = vector.remaining();
  if (corked_.empty()) corked_destination_ = destination;
  Vector<uint8_t> payload = std::exchange(corked_, {});
  if (payload.size() + size > kLargestPayload) return -EMSGSIZE;
  payload.resize(payload.size() + size);
  vector.CopyIn(Bytes(payload).last(size));
  if (continues) {
    corked_ = std::move(payload);
  } else {
    destination = corked_destination_;
    RETURN_IF_ERROR(Transmit(payload, destination, message));
  }
  return static_cast<long>(size);
}

}  // namespace kernel
