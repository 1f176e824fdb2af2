// A UDP socket. udp_multicast.cc has its groups.

#ifndef BACKTAB_KERNEL_NET_UDP_SOCKET_H_
#define BACKTAB_KERNEL_NET_UDP_SOCKET_H_

#include "base/list.h"
#include "net/inet_socket.h"

namespace kernel {

class UdpSocket final : public InetSocket {
 public:
  explicit UdpSocket(int family) : InetSocket(family, SOCK_DGRAM) {}
  ~UdpSocket() override;

  long Bind(const SocketAddress& address) override;
  long Connect(const SocketAddress& address) override;
  long Shutdown(bool input, bool output) override;
  long GetPeerName(SocketAddress& address) override;
  long Send(IoVector& vector, const OutgoingMessage& message) override;
  long Receive(IoVector& vector, IncomingMessage& message) override;
  Events Readiness(Events interest) override;
  int TakeError() override;
  long ApplyOption(int level, int name, int value) override;
  long SetOtherOption(int key, UserAddress value, size_t size) override;

 private:
  // A datagram that was taken from the host.
  struct Kept : Allocated, ListNode<> {
    host::Datagram datagram;
    IpAddress destination;  // AF_UNSPEC unless an option asks for it
  };

  // A group that the socket has joined. It has one for each source, or one for all.
  struct Membership {
    IpAddress group;
    int interface = 0;
    IpAddress source;  // AF_UNSPEC for all
  };

  void InputArrived() override;
  long UnreadBytes() override;
  long UnsentBytes() override;

  // Binds the socket if necessary, and limits the host's streams to a peer or to none.
  long OpenStreams(const IpEndpoint* peer);
  const IpEndpoint* peer_if_connected() const { return connected_ ? &peer_ : nullptr; }

  // Takes one datagram or error from the host. Returns the events to notify, or 0 if none was
  // there.
  Events TakeOne();
  // Each datagram gets a notification of its own, if any, so that each wakes one exclusive waiter.
  void ReadAhead(bool notifies);
  bool IsFull() const;
  void DropFirst();

  long ParseDestination(const SocketAddress& address, IpEndpoint& destination) const;

  // Multicast
  long Join(Membership wanted);
  long Leave(const Membership& unwanted);
  long SetMulticastInterface(int key, UserAddress value, size_t size);
  // Tells the host all options and memberships. Returns false if it has no multicast.
  bool AnnounceGroups();

  bool WantsDestination() const;
  void PutControl(const Kept& kept, IncomingMessage& message);
  long Transmit(ConstBytes payload, const IpEndpoint& destination, const OutgoingMessage& message);

  bool named_by_program_ = false;  // by bind
  bool connected_ = false;
  IpEndpoint peer_;
  List<Kept> kept_;
  size_t kept_size_ = 0;
  // The beginning of a datagram that was sent with MSG_MORE.
  Vector<uint8_t> corked_;
  IpEndpoint corked_destination_;
  Vector<Membership> memberships_;
  int multicast_interface_ = 0;  // 0 unless the program has chosen one
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_UDP_SOCKET_H_
