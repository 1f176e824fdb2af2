#include "raft-wasm/net/socket.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "raft-core/text.h"

namespace raftd {
namespace {

using raft::Status;
using raft::StatusCode;

constexpr int kBacklog = 511;
constexpr size_t kReceiveSize = 64 << 10;
// A buffer that was once large gives its memory back.
constexpr size_t kKeptCapacity = 1 << 20;

Status SystemError(const std::string& what) {
  const int error = errno;
  return Status(error == EADDRINUSE ? StatusCode::kInUse : StatusCode::kIoError,
                raft::Cat(what, ": ", std::strerror(error)));
}

bool WouldBlock(int error) { return error == EAGAIN || error == EWOULDBLOCK; }

bool SetNonBlocking(int fd) {
  const int flags = fcntl(fd, F_GETFL);
  return flags >= 0 && fcntl(fd, F_SETFL, flags | O_NONBLOCK) == 0 &&
         fcntl(fd, F_SETFD, FD_CLOEXEC) == 0;
}

// What is sent goes out in whole batches already; waiting to fill packets would only delay it.
void SetNoDelay(int fd) {
  const int yes = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
}

// A machine that has vanished ends no connection. So the system asks whoever is silent for five
// minutes whether he is there, or his connection would take a descriptor for ever.
void SetKeepAlive(int fd) {
  const int yes = 1;
  const int silence_s = 300;
  const int interval_s = 60;
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof yes);
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &silence_s, sizeof silence_s);
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval_s, sizeof interval_s);
}

uint16_t PortOf(const sockaddr_storage& storage) {
  // Both kinds of addresses have the port at the same place.
  sockaddr_in v4 = {};
  std::memcpy(&v4, &storage, sizeof v4);
  return ntohs(v4.sin_port);
}

Status ListenOn(const SocketAddress& address, Descriptor* listener, uint16_t* port) {
  Descriptor opened(socket(address.storage.ss_family, SOCK_STREAM, 0));
  const int yes = 1;
  SocketAddress actual;
  actual.size = sizeof actual.storage;
  if (!opened.ok() || setsockopt(opened.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      bind(opened.get(), address.get(), address.size) != 0 || listen(opened.get(), kBacklog) != 0 ||
      !SetNonBlocking(opened.get()) ||
      getsockname(opened.get(), reinterpret_cast<sockaddr*>(&actual.storage), &actual.size) != 0) {
    return SystemError("cannot listen");
  }
  *listener = std::move(opened);
  *port = PortOf(actual.storage);
  return Status::Ok();
}

}  // namespace

Status PollSet::Wait(int timeout_ms) {
  if (poll(polled_.data(), static_cast<nfds_t>(polled_.size()), timeout_ms) >= 0) {
    return Status::Ok();
  }
  if (errno != EINTR) return SystemError("cannot wait for the network");
  for (pollfd& polled : polled_) polled.revents = 0;
  return Status::Ok();
}

Status Listen(const Endpoint& endpoint, Descriptor* listener, uint16_t* port) {
  std::vector<SocketAddress> addresses;
  Status status = Resolve(endpoint, &addresses);
  for (const SocketAddress& address : addresses) {
    status = ListenOn(address, listener, port);
    if (status.ok()) return status;
  }
  return Status(status.code(), raft::Cat(endpoint.ToString(), ": ", status.message()));
}

Descriptor Accept(const Descriptor& listener, bool* exhausted) {
  Descriptor accepted(accept(listener.get(), nullptr, nullptr));
  const int error = errno;
  *exhausted =
      !accepted.ok() && (error == EMFILE || error == ENFILE || error == ENOBUFS || error == ENOMEM);
  if (!accepted.ok() || !SetNonBlocking(accepted.get())) return Descriptor();
  SetNoDelay(accepted.get());
  SetKeepAlive(accepted.get());
  return accepted;
}

Status Connect(const SocketAddress& address, Descriptor* socket) {
  Descriptor opened(::socket(address.storage.ss_family, SOCK_STREAM, 0));
  if (!opened.ok() || !SetNonBlocking(opened.get())) return SystemError("cannot create a socket");
  SetNoDelay(opened.get());
  if (connect(opened.get(), address.get(), address.size) != 0 && errno != EINPROGRESS) {
    return SystemError("cannot connect");
  }
  *socket = std::move(opened);
  return Status::Ok();
}

int ConnectionError(const Descriptor& socket) {
  int error = 0;
  socklen_t size = sizeof error;
  return getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

Transfer Receive(const Descriptor& socket, std::string* input, size_t most) {
  char buffer[kReceiveSize];
  const ssize_t received = recv(socket.get(), buffer, std::min(sizeof buffer, most), 0);
  if (received > 0) {
    input->append(buffer, static_cast<size_t>(received));
    return Transfer::kDone;
  }
  if (received == 0) return Transfer::kEnded;
  return WouldBlock(errno) || errno == EINTR ? Transfer::kBlocked : Transfer::kFailed;
}

Transfer Send(const Descriptor& socket, std::string_view bytes, size_t* sent) {
  *sent = 0;
  ssize_t taken;
  do {
    taken = send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  } while (taken < 0 && errno == EINTR);
  if (taken < 0) return WouldBlock(errno) ? Transfer::kBlocked : Transfer::kFailed;
  *sent = static_cast<size_t>(taken);
  return Transfer::kDone;
}

std::string* Output::buffer() {
  if (buffer_.size() >= kKeptCapacity) {
    full_bytes_ += buffer_.size();
    full_.emplace_back().swap(buffer_);
  }
  return &buffer_;
}

Transfer Output::Send(const Descriptor& socket) {
  while (size() > 0) {
    const std::string_view part = full_.empty() ? buffer_ : full_.front();
    size_t sent = 0;
    const Transfer outcome = raftd::Send(socket, part.substr(sent_), &sent);
    if (outcome != Transfer::kDone) return outcome;
    sent_ += sent;
    if (full_.empty() || sent_ < part.size()) continue;
    full_bytes_ -= std::exchange(sent_, 0);
    full_.pop_front();
  }
  buffer_.clear();
  // Assigning an empty string would keep the memory.
  if (buffer_.capacity() > kKeptCapacity) std::string().swap(buffer_);
  sent_ = 0;
  return Transfer::kDone;
}

}  // namespace raftd
