// A file descriptor that is closed with its owner.
#ifndef RAFT_WASM_NET_DESCRIPTOR_H_
#define RAFT_WASM_NET_DESCRIPTOR_H_

#include <unistd.h>

#include <array>
#include <atomic>
#include <cstdint>
#include <utility>

namespace raftd {

class Descriptor {
 public:
  Descriptor() = default;
  // Takes ownership of `fd`; negative means none.
  explicit Descriptor(int fd) : fd_(fd) {}
  Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    if (this != &other) {
      Reset();
      fd_ = std::exchange(other.fd_, -1);
    }
    return *this;
  }
  ~Descriptor() { Reset(); }

  bool ok() const { return fd_ >= 0; }
  int get() const { return fd_; }
  // Closes it, if there is one.
  void Reset() {
    if (!ok()) return;
    ++Counter(fd_);
    close(std::exchange(fd_, -1));
  }

  // A number that changes whenever a descriptor `fd` is closed, and sometimes for another one.
  // While it stays the same, `fd` is the same socket.
  static uint32_t Closings(int fd) { return Counter(fd); }

 private:
  static std::atomic<uint32_t>& Counter(int fd) {
    static std::array<std::atomic<uint32_t>, 256> counters;
    return counters[static_cast<unsigned>(fd) % counters.size()];
  }

  int fd_ = -1;
};

}  // namespace raftd

#endif  // RAFT_WASM_NET_DESCRIPTOR_H_
