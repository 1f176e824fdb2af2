// A TCP socket. tcp_socket.cc has how connections begin and end, tcp_stream.cc their bytes, and
// tcp_listener.cc how they are accepted.

#ifndef BACKTAB_KERNEL_NET_TCP_SOCKET_H_
#define BACKTAB_KERNEL_NET_TCP_SOCKET_H_

#include <netinet/tcp.h>

#include "base/list.h"
#include "net/byte_queue.h"
#include "net/inet_socket.h"

namespace kernel {

class TcpSocket final : public InetSocket, public ListNode<TcpSocket> {
 public:
  explicit TcpSocket(int family) : InetSocket(family, SOCK_STREAM) {}
  ~TcpSocket() override;

  long Bind(const SocketAddress& address) override;
  long Connect(const SocketAddress& address) override;
  long Listen(int backlog) override;
  long Accept(Ref<Socket>& connection, SocketAddress* peer) override;
  long Shutdown(bool input, bool output) override;
  long GetPeerName(SocketAddress& address) override;
  long Send(IoVector& vector, const OutgoingMessage& message) override;
  long Receive(IoVector& vector, IncomingMessage& message) override;
  Events Readiness(Events interest) override;
  bool IsListening() const override;
  int TakeError() override;

  // Fills in what is known of TCP_INFO.
  void Describe(tcp_info& info);

 private:
  enum class State : uint8_t {
    kUnconnected,
    kConnecting,
    kConnected,  // also after the connection has ended
    kFailed,     // to connect, which the next connect reports
    kAnnouncing,
    kListening,
  };

  void InputArrived() override;
  long UnreadBytes() override;
  long UnsentBytes() override;

  // Gives input_event_ the pollable for the present state, and returns it.
  HostEvent& InputEvent();

  // Connecting
  long StartConnecting(const SocketAddress& address);
  void CheckConnecting();
  long AwaitConnection(BlockingCall& call);
  long Disconnect();
  long RenewIfSpent(int host_family);

  // Listening
  long TakeConnection(Ref<TcpSocket>& connection);
  // Reads ahead: takes the host's connections into admitted_. Each gets a notification of its
  // own, if any, so that each wakes one exclusive waiter.
  void Admit(bool notifies);
  Ref<TcpSocket> PopAdmitted();
  void ResetAdmitted();
  // Tells the host how many connections may wait there, besides the admitted ones.
  void UpdateBacklog();
  void StopListening();
  Events ListenerReadiness(Events interest);

  // Connected. Functions that return Events leave it to the caller to notify them.
  Events ReadAhead(size_t limit);
  Events InputEnded(long result);
  Events OutputEnded(long result);
  // These two notify what they find. CheckOutput returns whether there is room to send.
  bool CheckOutput();
  void Refresh();
  bool IsOver() const { return broken_ || (input_ended_ && output_shut_); }
  void TakeInput(IoVector& vector, bool discard);
  long WriteSome(IoVector& vector, size_t room);
  long SendError(int flags);
  Events StreamReadiness(Events interest);

  State state_ = State::kUnconnected;
  bool spent_ = false;           // The host's socket cannot connect or listen again.
  bool unreported_ = false;      // No call of connect has returned the success yet.
  bool host_has_input_ = false;  // input_event_ has fired, and nothing was read since.
  bool input_ended_ = false;     // The host has no more input.
  bool peer_ended_ = false;      // The peer has ended its direction in order.
  bool broken_ = false;          // The connection was reset or lost.
  bool watches_loss_ = false;    // input_event_ has the pollable for a reset after the peer's end.
  ByteQueue kept_;

  int backlog_ = 0;
  int admitted_count_ = 0;
  // Each holds a reference.
  List<TcpSocket, TcpSocket> admitted_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_TCP_SOCKET_H_
