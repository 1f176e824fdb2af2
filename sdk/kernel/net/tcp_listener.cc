// A TCP socket that listens.

#include <algorithm>

#include "net/tcp_socket.h"
#include "system_call.h"

namespace kernel {

bool TcpSocket::IsListening() const {
  return state_ == State::kListening || state_ == State::kAnnouncing;
}

long TcpSocket::Listen(int backlog) {
  if (state_ != State::kUnconnected && !IsListening()) return -EINVAL;
  if (state_ == State::kUnconnected) {
    RETURN_IF_ERROR(RenewIfSpent(host_.family()));
    RETURN_IF_ERROR(Autobind());
  }
  backlog_ = backlog;
  UpdateBacklog();
  if (IsListening()) return 0;
  state_ = State::kAnnouncing;
  const long result = host_.Listen();
  state_ = result == 0 ? State::kListening : State::kUnconnected;
  waiters().Notify(kStateChange);
  return result;
}

void TcpSocket::StopListening() {
  input_event_.Reset();
  host_.StopListening();
  state_ = State::kUnconnected;
  host_has_input_ = false;
  // Other hosts than backtab go on listening until the socket is replaced.
  spent_ = true;
  ResetAdmitted();
  waiters().Notify(kStateChange);
}

long TcpSocket::TakeConnection(Ref<TcpSocket>& connection) {
  host_has_input_ = false;
  Ref<TcpSocket> taken = new TcpSocket(family());
  RETURN_IF_ERROR(host_.Accept(taken->host_));
  taken->state_ = State::kConnected;
  taken->spent_ = true;
  taken->options_ = options_;
  connection = std::move(taken);
  return 0;
}

void TcpSocket::Admit(bool notifies) {
  const int before = admitted_count_;
  Ref<TcpSocket> connection;
  // As on Linux, one connection more may wait than the backlog says.
  while (admitted_count_ <= backlog_) {
    if (TakeConnection(connection) < 0) {
      InputEvent().Arm();
      break;
    }
    connection->Retain();
    admitted_.PushBack(*connection);
    ++admitted_count_;
    if (notifies) waiters().Notify(kReadable);
  }
  if (admitted_count_ != before) UpdateBacklog();
}

Ref<TcpSocket> TcpSocket::PopAdmitted() {
  Ref<TcpSocket> connection = admitted_.PopFront();
  if (connection) {
    connection->Release();
    --admitted_count_;
  }
  return connection;
}

void TcpSocket::ResetAdmitted() {
  while (const Ref<TcpSocket> connection = PopAdmitted()) connection->options_.linger = {1, 0};
}

void TcpSocket::UpdateBacklog() {
  host_.SetBacklog(static_cast<uint32_t>(std::max(backlog_ - admitted_count_, 0)));
}

long TcpSocket::Accept(Ref<Socket>& connection, SocketAddress* peer) {
  BlockingCall call(*this, options_.receive_timeout, 0);
  Ref<TcpSocket> accepted;
  for (;;) {
    if (!IsListening()) return -EINVAL;
    if (state_ == State::kListening) {
      if (reads_ahead_) InputEvent().Arm();
      accepted = PopAdmitted();
      if (accepted) {
        UpdateBacklog();
        break;
      }
      const long result = TakeConnection(accepted);
      if (result == 0) break;
      if (result != -EAGAIN) return result;
      InputEvent().Arm();
    }
    RETURN_IF_ERROR(call.Wait(kReadable, "a connection to accept"));
  }
  if (peer != nullptr) {
    IpEndpoint remote;
    if (accepted->host_.RemoteEndpoint(remote) < 0) return -ECONNABORTED;
    Format(remote, *peer);
  }
  connection = accepted;
  return 0;
}

Events TcpSocket::ListenerReadiness(Events interest) {
  if ((interest & kReadable) == 0) return 0;
  if ((interest & kEdges) != 0) {
    reads_ahead_ = true;
    if (InputEvent().Check()) Admit(false);
    return admitted_count_ > 0 ? kReadable : 0;
  }
  return admitted_count_ > 0 || host_has_input_ || InputEvent().Check() ? kReadable : 0;
}

}  // namespace kernel
