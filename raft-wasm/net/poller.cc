#include "raft-wasm/net/poller.h"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "raft-core/text.h"

namespace raftd {
namespace {

static_assert(EPOLLIN == POLLIN && EPOLLOUT == POLLOUT && EPOLLERR == POLLERR &&
              EPOLLHUP == POLLHUP);

// Marks a key that is a place in the PollSet.
constexpr uint64_t kListed = uint64_t{1} << 63;
constexpr size_t kFirstEvents = 256;

raft::Status WaitError() {
  return raft::Status(raft::StatusCode::kIoError,
                      raft::Cat("cannot wait for the network: ", std::strerror(errno)));
}

}  // namespace

raft::Status Poller::Open() {
  ready_.resize(kFirstEvents);
  epoll_ = Descriptor(epoll_create1(EPOLL_CLOEXEC));
  return epoll_.ok() ? raft::Status::Ok() : WaitError();
}

bool Poller::Control(int operation, int fd, int events, uint64_t key) {
  epoll_event event = {};
  event.events = static_cast<uint32_t>(events);
  event.data.u64 = key;
  return epoll_ctl(epoll_.get(), operation, fd, &event) == 0;
}

bool Poller::Watch(const Descriptor& socket, uint64_t key, int before, int events) {
  if (events == before) return true;
  // A hang-up would be reported even without events, again and again.
  if (events == 0) return Control(EPOLL_CTL_DEL, socket.get(), 0, key);
  if (before != 0) return Control(EPOLL_CTL_MOD, socket.get(), events, key);
  // An earlier socket with this number has been closed.
  for (Listed& listed : listed_) {
    if (listed.fd == socket.get()) listed = {};
  }
  return Control(EPOLL_CTL_ADD, socket.get(), events, key);
}

void Poller::Register(const PollSet& others) {
  const std::vector<pollfd>& polled = others.polled_;
  for (size_t place = 0; place < listed_.size(); ++place) {
    Listed& listed = listed_[place];
    const bool stays = place < polled.size() && polled[place].fd == listed.fd &&
                       Descriptor::Closings(listed.fd) == listed.closings;
    if (stays || listed.fd < 0) continue;
    // It fails if the socket has been closed, which has the same effect.
    Control(EPOLL_CTL_DEL, listed.fd, 0, 0);
    listed = {};
  }
  listed_.resize(polled.size());
  for (size_t place = 0; place < polled.size(); ++place) {
    Listed& listed = listed_[place];
    const pollfd& wanted = polled[place];
    if (wanted.fd < 0 || (listed.fd == wanted.fd && listed.events == wanted.events)) continue;
    // After a failure, the next round tries again.
    if (Control(listed.fd < 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD, wanted.fd, wanted.events,
                kListed | place)) {
      listed = {wanted.fd, wanted.events, Descriptor::Closings(wanted.fd)};
    }
  }
}

raft::Status Poller::Wait(PollSet* others, int timeout_ms) {
  Register(*others);
  events_.clear();
  for (pollfd& polled : others->polled_) polled.revents = 0;
  const int count =
      epoll_wait(epoll_.get(), ready_.data(), static_cast<int>(ready_.size()), timeout_ms);
  if (count < 0) return errno == EINTR ? raft::Status::Ok() : WaitError();
  for (const epoll_event& ready : std::span(ready_).first(static_cast<size_t>(count))) {
    const uint64_t key = ready.data.u64;
    const uint32_t events = ready.events;
    if ((key & kListed) != 0) {
      others->polled_[static_cast<size_t>(key & ~kListed)].revents = static_cast<short>(events);
    } else {
      const bool failed = (events & (EPOLLERR | EPOLLHUP)) != 0;
      events_.push_back(
          {key, failed || (events & EPOLLIN) != 0, failed || (events & EPOLLOUT) != 0});
    }
  }
  // Other nodes must not have to queue behind thousands of busy clients.
  if (static_cast<size_t>(count) == ready_.size()) ready_.resize(2 * ready_.size());
  return raft::Status::Ok();
}

}  // namespace raftd
