// TCP sockets that never block, and what one round of the program's loop waits for.
#ifndef RAFT_WASM_NET_SOCKET_H_
#define RAFT_WASM_NET_SOCKET_H_

#include <poll.h>

#include <cstddef>
#include <cstdint>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "raft-core/status.h"
#include "raft-wasm/net/descriptor.h"
#include "raft-wasm/net/resolver.h"

namespace raftd {

// The descriptors that one round waits for. Whoever adds one asks by its place what has happened.
class PollSet {
 public:
  // Adds a descriptor and returns its place.
  size_t Add(int fd, int events) {
    polled_.push_back({fd, static_cast<short>(events), 0});
    return polled_.size() - 1;
  }
  void Clear() { polled_.clear(); }
  // Waits up to `timeout_ms` milliseconds. A signal ends it early. Errors: kIoError.
  raft::Status Wait(int timeout_ms);

  // Errors count as both: the next call on the socket tells what has happened.
  bool IsReadable(size_t place) const { return Has(place, POLLIN); }
  bool IsWritable(size_t place) const { return Has(place, POLLOUT); }

 private:
  friend class Poller;

  bool Has(size_t place, int event) const {
    return (polled_[place].revents & (event | POLLERR | POLLHUP | POLLNVAL)) != 0;
  }

  std::vector<pollfd> polled_;
};

// Listens on the first address of the endpoint that can be had. Its port may be 0 for any free one;
// *port is the one it got. Errors: kNotFound, kInUse, kIoError.
raft::Status Listen(const Endpoint& endpoint, Descriptor* listener, uint16_t* port);

// Accepts one connection. It is not ok if there is none: *exhausted says whether that is for lack
// of descriptors or memory.
Descriptor Accept(const Descriptor& listener, bool* exhausted);

// Begins to connect. When the socket is writable, ConnectionError tells how that ended.
raft::Status Connect(const SocketAddress& address, Descriptor* socket);
// 0, or the errno for which the connection did not come about.
int ConnectionError(const Descriptor& socket);

// The outcome of Receive and Output::Send.
enum class Transfer {
  kDone,
  // The socket takes or has nothing more at the moment.
  kBlocked,
  // The other side has ended the connection, or its half of it.
  kEnded,
  kFailed,
};

// Appends what has arrived, up to a piece of fixed size and at most `most` bytes, to *input.
Transfer Receive(const Descriptor& socket, std::string* input, size_t most = SIZE_MAX);

// Sends some of the bytes. *sent is how many.
Transfer Send(const Descriptor& socket, std::string_view bytes, size_t* sent);

// Bytes on their way into a socket.
class Output {
 public:
  // Where to append, until the next call.
  std::string* buffer();
  // How many bytes wait.
  size_t size() const { return full_bytes_ + buffer_.size() - sent_; }
  // Sends as much as the socket takes.
  Transfer Send(const Descriptor& socket);

 private:
  // The parts before buffer_, and their size. One long string would double as it grows.
  std::list<std::string> full_;
  size_t full_bytes_ = 0;
  std::string buffer_;
  // Of the first part.
  size_t sent_ = 0;
};

}  // namespace raftd

#endif  // RAFT_WASM_NET_SOCKET_H_
