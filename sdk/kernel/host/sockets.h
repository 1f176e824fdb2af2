// The host's TCP and UDP sockets. Functions return a negative errno on failure, and -EAGAIN where
// the caller has to wait for a pollable. Pollables must be dropped before their socket.

#ifndef BACKTAB_KERNEL_HOST_SOCKETS_H_
#define BACKTAB_KERNEL_HOST_SOCKETS_H_

#include <cerrno>
#include <cstdint>

#include "base/containers.h"
#include "host/extensions.h"
#include "host/poll.h"
#include "net/ip_address.h"

namespace kernel::host {

// The result of reading or writing a stream that has ended without an error.
inline constexpr long kEndOfStream = -ESHUTDOWN;

// A datagram that has arrived. It owns its payload.
class Datagram {
 public:
  Datagram() = default;
  Datagram(const Datagram&) = delete;
  Datagram& operator=(const Datagram&) = delete;
  ~Datagram();

  ConstBytes payload() const { return payload_; }
  const IpEndpoint& source() const { return source_; }

 private:
  friend class Socket;

  Bytes payload_;
  IpEndpoint source_;
};

// Owns one socket of the host, with its streams. An IPv6 socket takes IPv4 addresses as mapped
// ones.
class Socket {
 public:
  enum class Transport : bool { kTcp, kUdp };

  // Times are in seconds. The keep-alive options are ignored for UDP.
  enum class Option : uint8_t {
    kKeepAlive,
    kKeepAliveIdle,
    kKeepAliveInterval,
    kKeepAliveCount,
    kHopLimit,
    kReceiveBuffer,
    kSendBuffer,
  };

  explicit Socket(Transport transport) : transport_(transport) {}
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket() { Close(); }

  // Replaces the present socket, if any, by a new one. After a failure the old one is unchanged.
  long Open(int family);
  int family() const { return family_; }

  long Bind(const IpEndpoint& local);
  long LocalEndpoint(IpEndpoint& local) const;
  long SetOption(Option option, uint32_t value);

  // Returns false, without an effect, in other hosts than backtab.
  bool Request(SocketRequest request);

  // Valid once a TCP socket is connected or a UDP socket has streams.
  Pollable SubscribeToInput() const;
  Pollable SubscribeToOutput() const;

  // TCP

  // Ready when connecting has ended, or when a listener has a connection.
  Pollable Subscribe() const;
  long StartConnect(const IpEndpoint& remote);
  long FinishConnect();
  long RemoteEndpoint(IpEndpoint& remote) const;
  // Releases the kernel lock while the host announces the listener.
  long Listen();
  void SetBacklog(uint32_t backlog);
  // `connection` is a TCP socket that has not been opened.
  long Accept(Socket& connection);
  void StopListening();
  long ShutDownOutput();

  // Returns the number of bytes, which is 0 if none have arrived.
  long Read(Bytes buffer);
  // How many bytes the next Write may take.
  long Room();
  long Write(ConstBytes bytes);
  // Waits, without the kernel lock, until closing the socket would not lose what was written.
  long Flush();
  // The written bytes that have not left for the peer.
  long Unsent();

  // UDP

  // Limits a bound socket to one peer, or to none if null. Drop the streams' pollables first.
  long OpenStreams(const IpEndpoint* peer);
  bool has_streams() const { return input_ != kNoHandle; }
  long Receive(Datagram& datagram);
  // Where the last received datagram was sent to. Other hosts than backtab give the bound address.
  IpAddress LastDestination();
  // `source`, if not null, is the local address to send from.
  long Send(ConstBytes payload, const IpEndpoint& destination, const IpAddress* source);
  // Sets the options and leaves all groups. Returns false in other hosts than backtab.
  bool SetMulticast(bool loops, bool leaves_node, bool takes_all);
  // Only after SetMulticast has succeeded. A source of the family AF_UNSPEC stands for all.
  void JoinGroup(const IpAddress& group, int interface, const IpAddress& source);

 private:
  static constexpr int32_t kNoHandle = -1;

  bool is_tcp() const { return transport_ == Transport::kTcp; }
  long StartBind(const IpEndpoint& local);
  void CloseStreams();
  void Close();

  int32_t handle_ = kNoHandle;
  int32_t input_ = kNoHandle;
  int32_t output_ = kNoHandle;
  uint8_t family_ = 0;
  Transport transport_;
};

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_SOCKETS_H_
