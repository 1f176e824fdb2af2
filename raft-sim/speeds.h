// Speeds: how long a simulated machine takes to send, store and load data.
#ifndef RAFT_SIM_SPEEDS_H_
#define RAFT_SIM_SPEEDS_H_

#include <cstdint>

namespace raft::sim {

// A millisecond in microseconds, in which simulations count.
inline constexpr uint64_t kMs = 1000;

// Rates are in bytes per millisecond, and 0 stands for no limit. By default nothing takes time.
struct Speeds {
  // Each link to and from the machine has this bandwidth, unless the other end is slower.
  uint64_t link_rate = 0;
  // Added to the usual latency of a message.
  uint64_t latency_us = 0;
  uint64_t write_rate = 0;
  uint64_t read_rate = 0;
  uint64_t sync_us = 0;
  // How fast the state machine loads a snapshot that has been read.
  uint64_t restore_rate = 0;
};

inline uint64_t TransferUs(uint64_t bytes, uint64_t rate) {
  return rate == 0 ? 0 : bytes * kMs / rate;
}

}  // namespace raft::sim

#endif  // RAFT_SIM_SPEEDS_H_
