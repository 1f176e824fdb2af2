#include "net/tcp_socket.h"

#include "system_call.h"

namespace kernel {

using host::SocketRequest;

TcpSocket::~TcpSocket() {
  ResetAdmitted();
  const bool aborts = options_.linger.l_onoff != 0 && options_.linger.l_linger == 0;
  if (state_ == State::kConnected && (aborts || !kept_.empty())) {
    host_.Request(SocketRequest::kResetWhenDropped);
  }
}

HostEvent& TcpSocket::InputEvent() {
  if (!input_event_.has_pollable()) {
    input_event_.Reset(state_ == State::kConnected ? host_.SubscribeToInput() : host_.Subscribe());
  }
  return input_event_;
}

void TcpSocket::InputArrived() {
  if (state_ == State::kConnecting) {
    CheckConnecting();
  } else if (watches_loss_) {
    CheckOutput();
  } else if (!reads_ahead_) {
    host_has_input_ = true;
    waiters().Notify(kReadable);
  } else if (state_ == State::kConnected) {
    waiters().Notify(ReadAhead(SIZE_MAX));
  } else {
    Admit(true);
  }
}

Events TcpSocket::Readiness(Events interest) {
  if (state_ == State::kConnecting && InputEvent().Check()) CheckConnecting();
  switch (state_) {
    case State::kUnconnected:
      return kWritable | POLLHUP | ShutdownEvents();
    case State::kFailed:
      return kWritable | ShutdownEvents();
    case State::kConnecting:
    case State::kAnnouncing:
      return 0;
    case State::kListening:
      return ListenerReadiness(interest);
    case State::kConnected:
      return StreamReadiness(interest);
  }
  return 0;
}

int TcpSocket::TakeError() {
  CheckConnecting();
  if (state_ == State::kConnected) CheckOutput();
  return Socket::TakeError();
}

long TcpSocket::RenewIfSpent(int host_family) {
  if (spent_ || host_family != host_.family()) RETURN_IF_ERROR(Reopen(host_family));
  spent_ = false;
  return 0;
}

long TcpSocket::Bind(const SocketAddress& address) {
  if (state_ != State::kUnconnected) return -EINVAL;
  RETURN_IF_ERROR(RenewIfSpent(host_.family()));
  return InetSocket::Bind(address);
}

long TcpSocket::Connect(const SocketAddress& address) {
  if (address.family() == AF_UNSPEC) return Disconnect();
  const bool starts = state_ == State::kUnconnected;
  if (starts) {
    RETURN_IF_ERROR(StartConnecting(address));
  } else if (IsListening() || (state_ == State::kConnected && !unreported_)) {
    return -EISCONN;
  }
  BlockingCall call(*this, options_.send_timeout, 0);
  // Linux never reports the outcome in the call that starts a non-blocking connection.
  const long result = starts && !call.blocks() ? -EAGAIN : AwaitConnection(call);
  if (result == -EAGAIN) return starts ? -EINPROGRESS : -EALREADY;
  RETURN_IF_ERROR(result);
  unreported_ = false;
  if (state_ == State::kConnected) return 0;
  state_ = State::kUnconnected;
  input_shut_ = output_shut_ = false;
  // Another call may have taken the reason.
  return error_ != 0 ? ReportError() : -ECONNABORTED;
}

long TcpSocket::StartConnecting(const SocketAddress& address) {
  IpEndpoint peer;
  RETURN_IF_ERROR(ParsePeer(address, peer));
  if (peer.port == 0) return -ECONNREFUSED;
  // WASI's IPv6 sockets do not connect to IPv4 addresses.
  RETURN_IF_ERROR(RenewIfSpent(peer.address.family));
  spent_ = true;
  RETURN_IF_ERROR(host_.StartConnect(peer));
  state_ = State::kConnecting;
  lacked_room_ = true;
  error_ = 0;
  InputEvent();
  if (!waiters().empty()) input_event_.Arm();
  return 0;
}

void TcpSocket::CheckConnecting() {
  if (state_ != State::kConnecting) return;
  const long result = host_.FinishConnect();
  if (result == -EAGAIN) {
    InputEvent().Arm();
    return;
  }
  input_event_.Reset();
  if (result == 0) {
    state_ = State::kConnected;
    unreported_ = true;
  } else {
    state_ = State::kFailed;
    KeepError(result);
    input_shut_ = output_shut_ = true;
  }
  waiters().Notify(kStateChange);
}

long TcpSocket::AwaitConnection(BlockingCall& call) {
  for (CheckConnecting(); state_ == State::kConnecting; CheckConnecting()) {
    RETURN_IF_ERROR(call.Wait(kWritable, "a connection to be established"));
  }
  return 0;
}

long TcpSocket::Disconnect() {
  if (state_ == State::kAnnouncing) return -EBUSY;
  if (state_ == State::kListening) StopListening();
  if (state_ == State::kUnconnected) return 0;
  const bool was_open = state_ == State::kConnecting || (state_ == State::kConnected && !IsOver());
  if (state_ == State::kConnected) host_.Request(SocketRequest::kResetWhenDropped);
  const long result = Reopen(host_.family());
  state_ = State::kUnconnected;
  spent_ = result < 0;
  unreported_ = host_has_input_ = input_ended_ = peer_ended_ = broken_ = watches_loss_ = false;
  input_shut_ = output_shut_ = false;
  kept_ = {};
  if (was_open) error_ = ECONNRESET;
  waiters().Notify(kStateChange);
  return result;
}

long TcpSocket::GetPeerName(SocketAddress& address) {
  CheckConnecting();
  if (state_ != State::kConnected) return -ENOTCONN;
  CheckOutput();
  if (IsOver()) return -ENOTCONN;
  IpEndpoint peer;
  RETURN_IF_ERROR(host_.RemoteEndpoint(peer));
  Format(peer, address);
  return 0;
}

long TcpSocket::Shutdown(bool input, bool output) {
  CheckConnecting();
  if (state_ == State::kConnecting) return Disconnect();
  if (state_ == State::kListening) {
    if (input) StopListening();
    return 0;
  }
  if (state_ != State::kConnected) return -ENOTCONN;
  Refresh();
  if (IsOver()) return -ENOTCONN;
  if (output && !output_shut_) RETURN_IF_ERROR(host_.ShutDownOutput());
  // The host is not told of the input, since WASI would drop what has arrived.
  input_shut_ |= input;
  output_shut_ |= output;
  if (input_shut_ && output_shut_ && !input_ended_) host_.Request(SocketRequest::kRefuseMore);
  waiters().Notify(kStateChange);
  return 0;
}

void TcpSocket::Describe(tcp_info& info) {
  CheckConnecting();
  info.tcpi_state = TCP_CLOSE;
  // There are no segments, but programs divide by their size. These are Linux's initial values.
  info.tcpi_snd_mss = info.tcpi_rcv_mss = 536;
  info.tcpi_snd_cwnd = 10;
  if (IsListening()) {
    if (state_ == State::kListening) Admit(true);
    info.tcpi_state = TCP_LISTEN;
    info.tcpi_unacked = static_cast<uint32_t>(admitted_count_);
    info.tcpi_sacked = static_cast<uint32_t>(backlog_);
  } else if (state_ == State::kConnecting) {
    info.tcpi_state = TCP_SYN_SENT;
  } else if (state_ == State::kConnected) {
    Refresh();
    if (IsOver()) return;
    info.tcpi_state = input_ended_   ? TCP_CLOSE_WAIT
                      : output_shut_ ? TCP_FIN_WAIT2
                                     : TCP_ESTABLISHED;
  }
}

}  // namespace kernel
