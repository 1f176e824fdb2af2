// What TCP and UDP sockets share: the host's socket, IP addresses, and watching for input.
//
// The host reports only whether there is input, not whether more has arrived or what follows it.
// For waiters that need to know, such as edge-triggered epoll, a socket therefore reads ahead: it
// moves the input into the kernel as it arrives. All others receive straight from the host.

#ifndef BACKTAB_KERNEL_NET_INET_SOCKET_H_
#define BACKTAB_KERNEL_NET_INET_SOCKET_H_

#include "host/sockets.h"
#include "net/ip_address.h"
#include "net/socket.h"
#include "wait/host_event.h"

namespace kernel {

class InetSocket : public Socket {
 public:
  long Open() { return host_.Open(family()); }

  long Bind(const SocketAddress& address) override;
  long GetName(SocketAddress& address) final;
  long ApplyOption(int level, int name, int value) override;

 protected:
  InetSocket(int family, int type);

  // Called when input_event_ fires.
  virtual void InputArrived() = 0;

  // Reads the address of a peer. The wildcard stands for loopback.
  long ParsePeer(const SocketAddress& address, IpEndpoint& peer) const;
  void Format(const IpEndpoint& endpoint, SocketAddress& address) const;

  // Binds to the wildcard and a free port, unless the socket is bound.
  long Autobind();

  // Takes a new socket of the host, with the options and the binding of the present one.
  long Reopen(int host_family);

  bool ipv6_only() const;

  // Arms output_event_.
  void WatchOutput();

  host::Socket host_;
  bool bound_ = false;
  // Whether a waiter needs the socket to read ahead.
  bool reads_ahead_ = false;

 private:
  struct InputWaiter : Waiter {
    explicit InputWaiter(InetSocket& owner);
    InetSocket& socket;
  };

  long Parse(const SocketAddress& address, IpEndpoint& endpoint) const;
  long BindTo(const IpEndpoint& local);
  long ApplyToHost(int level, int name, int value);

  WaitQueue input_queue_;
  InputWaiter input_waiter_;

 protected:
  // After host_, so that their pollables are dropped first.
  HostEvent input_event_;
  HostEvent output_event_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_INET_SOCKET_H_
