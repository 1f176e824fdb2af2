// Poller: waits for any number of sockets with one system call, whose cost does not depend on how
// many of them are idle.
//
// The many sockets stay registered from round to round. The few of a PollSet are listed anew for
// each round, and cost a system call only when the list has changed.
#ifndef RAFT_WASM_NET_POLLER_H_
#define RAFT_WASM_NET_POLLER_H_

#include <sys/epoll.h>

#include <cstdint>
#include <span>
#include <vector>

#include "raft-core/status.h"
#include "raft-wasm/net/descriptor.h"
#include "raft-wasm/net/socket.h"

namespace raftd {

class Poller {
 public:
  // Errors count as both, as in a PollSet.
  struct Event {
    uint64_t key = 0;
    bool readable = false;
    bool writable = false;
  };

  // Errors: kIoError.
  raft::Status Open();

  // Changes the events (POLLIN, POLLOUT) that the socket is watched for; `before` is 0 at first.
  // Closing the socket ends the watch. `key` is below 2^63. False if the system has no room.
  bool Watch(const Descriptor& socket, uint64_t key, int before, int events);
  // Does what others->Wait does, and waits for the watched sockets too.
  raft::Status Wait(PollSet* others, int timeout_ms);
  // The watched sockets that the last Wait found ready.
  std::span<const Event> events() const { return events_; }

 private:
  // A registered entry of the PollSet.
  struct Listed {
    int fd = -1;
    int events = 0;
    uint32_t closings = 0;
  };

  bool Control(int operation, int fd, int events, uint64_t key);
  void Register(const PollSet& others);

  Descriptor epoll_;
  // By their places in the PollSet.
  std::vector<Listed> listed_;
  std::vector<epoll_event> ready_;
  std::vector<Event> events_;
};

}  // namespace raftd

#endif  // RAFT_WASM_NET_POLLER_H_
