// The bytes of a TCP connection, and how the socket learns of its end.

#include <algorithm>

#include "net/tcp_socket.h"
#include "system_call.h"

namespace kernel {
namespace {

// How far a socket reads ahead. Beyond this and the host's own buffer, the peer has to wait.
constexpr size_t kMaxReadAhead = size_t{1} << 20;

// Segments below the first size are gathered into one write of at most the second.
constexpr size_t kSmallSegment = size_t{16} << 10;
constexpr size_t kLargestGather = size_t{64} << 10;

}  // namespace

Events TcpSocket::ReadAhead(size_t limit) {
  // After a failure nobody asks the host again, so nothing may stay there.
  if (!broken_) limit = std::min(limit, kMaxReadAhead);
  Events news = 0;
  while (kept_.size() < limit && !input_ended_) {
    const Bytes room = kept_.Reserve();
    if (room.empty()) {
      host_has_input_ = true;
      return news | kReadable;
    }
    host_has_input_ = false;
    const long count = host_.Read(room);
    if (count < 0) news |= InputEnded(count);
    if (count == 0 && reads_ahead_) InputEvent().Arm();
    if (count <= 0) break;
    kept_.Commit(static_cast<size_t>(count));
    news |= kReadable;
  }
  kept_.Trim();
  return news;
}

Events TcpSocket::InputEnded(long result) {
  input_ended_ = input_shut_ = true;
  input_event_.Reset();
  if (result == host::kEndOfStream) {
    peer_ended_ = true;
  } else if (!broken_) {
    KeepError(result);
    broken_ = output_shut_ = true;
  }
  return kStateChange;
}

Events TcpSocket::OutputEnded(long result) {
  if (result == host::kEndOfStream) return std::exchange(output_shut_, true) ? 0 : kStateChange;
  broken_ = true;
  ReadAhead(SIZE_MAX);
  // Linux's name for a reset after the peer's end, while this end still sends.
  KeepError(result == -ECONNRESET && peer_ended_ && !output_shut_ ? -EPIPE : result);
  input_shut_ = output_shut_ = true;
  return kStateChange;
}

bool TcpSocket::CheckOutput() {
  const long room = broken_ ? 0 : host_.Room();
  if (room < 0) waiters().Notify(OutputEnded(room));
  return room > 0;
}

void TcpSocket::Refresh() {
  // The end may be behind unread bytes, and a reset behind the end.
  waiters().Notify(ReadAhead(SIZE_MAX));
  CheckOutput();
}

void TcpSocket::TakeInput(IoVector& vector, bool discard) {
  if (discard) waiters().Notify(ReadAhead(vector.remaining()));
  if (!kept_.empty())
    kept_.Drop(discard ? vector.Skip(kept_.size()) : vector.CopyOut(kept_.bytes()));
  while (vector.remaining() > 0 && !input_ended_ && !discard) {
    host_has_input_ = false;
    const size_t asked = vector.contiguous();
    const long count = vector.Fill([this](Bytes bytes) { return host_.Read(bytes); });
    if (count < 0) waiters().Notify(InputEnded(count));
    if (count < static_cast<long>(asked)) break;
  }
  if (reads_ahead_ && !input_ended_ && kept_.size() < kMaxReadAhead) InputEvent().Arm();
}

long TcpSocket::Receive(IoVector& vector, IncomingMessage& message) {
  const int flags = message.flags;
  if ((flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  if ((flags & MSG_OOB) != 0) return IsListening() ? -ENOTCONN : -EINVAL;
  BlockingCall call(*this, options_.receive_timeout, flags);
  if (state_ == State::kConnecting) RETURN_IF_ERROR(AwaitConnection(call));
  const size_t size = vector.remaining();
  const size_t target = ReceiveTarget(size, flags);
  const bool peeks = (flags & MSG_PEEK) != 0 || size == 0;
  const bool discards = (flags & MSG_TRUNC) != 0;
  long result = 0;
  for (;;) {
    if (state_ != State::kConnected) {
      if (vector.done() == 0) result = error_ != 0 ? ReportError() : -ENOTCONN;
      break;
    }
    if (peeks) {
      waiters().Notify(ReadAhead(std::max<size_t>(size, 1)));
    } else {
      TakeInput(vector, discards);
    }
    const size_t count = peeks ? kept_.size() : vector.done();
    if (count >= (peeks ? std::min(target, kMaxReadAhead) : target)) break;
    if (input_shut_) {
      if (count == 0 && !peer_ended_) result = ReportError();
      break;
    }
    if (call.blocks()) InputEvent().Arm();
    result = call.Wait(kReadable, "data on a connection");
    if (result < 0) break;
  }
  if (peeks) discards ? vector.Skip(kept_.size()) : vector.CopyOut(kept_.bytes());
  return vector.DoneOr(result);
}

long TcpSocket::WriteSome(IoVector& vector, size_t room) {
  const size_t size = std::min(vector.remaining(), room);
  if (vector.contiguous() < std::min(size, kSmallSegment)) {
    if (const Buffer gathered(std::min(size, kLargestGather)); gathered) {
      vector.CopyIn(gathered.bytes());
      const long result = host_.Write(gathered.bytes());
      if (result < 0) vector.Rewind(gathered.size());
      return result;
    }
  }
  return vector.Drain([this](ConstBytes bytes) { return host_.Write(bytes); }, size);
}

long TcpSocket::SendError(int flags) {
  if (state_ == State::kConnected) CheckOutput();
  const long error = ReportError();
  return error == 0 || error == -EPIPE ? BrokenPipe(flags) : error;
}

long TcpSocket::Send(IoVector& vector, const OutgoingMessage& message) {
  if ((message.flags & (MSG_OOB | MSG_FASTOPEN)) != 0) return -EOPNOTSUPP;
  BlockingCall call(*this, options_.send_timeout, message.flags);
  if (state_ == State::kConnecting) RETURN_IF_ERROR(AwaitConnection(call));
  while (state_ == State::kConnected && !output_shut_) {
    long result = host_.Room();
    const bool full = result == 0;
    if (result > 0 && vector.remaining() > 0) {
      result = WriteSome(vector, static_cast<size_t>(result));
      if (result > 0 && call.blocks()) result = host_.Flush();
    }
    if (result < 0) {
      waiters().Notify(OutputEnded(result));
    } else if (vector.remaining() == 0) {
      return static_cast<long>(vector.done());
    } else if (full) {
      WatchOutput();
      result = call.Wait(kWritable, "room to send on a connection");
      if (result < 0) return vector.DoneOr(result);
    }
  }
  return vector.done() > 0 ? static_cast<long>(vector.done()) : SendError(message.flags);
}

Events TcpSocket::StreamReadiness(Events interest) {
  const auto low_water = static_cast<size_t>(options_.Get(SOL_SOCKET, SO_RCVLOWAT, 1));
  // These waiters need to know what is behind the first unread byte.
  const bool looks_ahead = (interest & (kEdges | POLLRDHUP)) != 0 || output_shut_ ||
                           low_water > 1 || (interest & (kReadable | kWritable)) == 0;
  bool readable = false;
  if (input_ended_) {
    readable = true;
  } else if (looks_ahead) {
    reads_ahead_ = true;
    // Other waiters have been notified of whatever this finds, since the event is not armed.
    if (kept_.size() < kMaxReadAhead && InputEvent().Check()) ReadAhead(SIZE_MAX);
    readable = kept_.size() >= std::min(low_water, kMaxReadAhead) || host_has_input_;
  } else if ((interest & kReadable) != 0) {
    readable = !kept_.empty() || host_has_input_ || InputEvent().Check();
  }

  // A reset behind unread input shows in the output, unless reading ahead has found it.
  const bool may_hide_reset = readable && (input_ended_ || !looks_ahead);
  const bool has_room =
      !output_shut_ && (may_hide_reset || (interest & kWritable) != 0) && CheckOutput();
  Events events = ShutdownEvents() | (readable ? kReadable : 0);
  if (has_room || output_shut_) {
    events |= kWritable;
  } else if ((interest & kWritable) != 0) {
    WatchOutput();
  }

  // After the peer's end no stream would tell of a reset. A level-triggered waiter that gets an
  // event asks again anyway.
  const bool asks_again = (interest & kEdges) == 0 && (events & interest) != 0;
  if (input_ended_ && !IsOver() && !watches_loss_ && !asks_again &&
      host_.Request(host::SocketRequest::kWatchLoss)) {
    watches_loss_ = true;
    input_event_.Reset(host_.Subscribe());
    input_event_.Arm();
  }
  return events;
}

long TcpSocket::UnreadBytes() {
  if (IsListening()) return -EINVAL;
  CheckConnecting();
  if (state_ == State::kConnected) waiters().Notify(ReadAhead(SIZE_MAX));
  return static_cast<long>(kept_.size());
}

long TcpSocket::UnsentBytes() {
  if (IsListening()) return -EINVAL;
  return state_ == State::kConnected ? host_.Unsent() : 0;
}

}  // namespace kernel
