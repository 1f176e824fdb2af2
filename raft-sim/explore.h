// Runs many seeds, each in a process of its own, so that a crash is a finding like any other.
#ifndef RAFT_SIM_EXPLORE_H_
#define RAFT_SIM_EXPLORE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "raft-sim/simulation.h"

namespace raft::sim {

struct Exploration {
  uint64_t first_seed = 1;
  uint64_t seeds = 1;
  // 0: as the seed says.
  uint64_t nodes = 0;
  std::string scenario = "everything";
  // Only failures count whose description contains this.
  std::string symptom;
  // How many processes run at once.
  uint64_t jobs = 1;
};

struct Finding {
  SimulationOptions options;
  // What was wrong.
  std::string violation;
};

// Runs seeds until one fails, and returns the first of those that did.
std::optional<Finding> FindFailure(const Exploration& exploration);

// Takes away from the plan what the failure does not need.
Finding Shorten(Finding finding);

// Says for people what is wrong and how it comes about: by as few actions as are enough, and with
// the end of the trace.
std::string Report(const Finding& finding, const Finding& shorter);

// What to type to see the whole trace. It runs the library as it is, without planted bugs.
std::string Command(const SimulationOptions& options);

}  // namespace raft::sim

#endif  // RAFT_SIM_EXPLORE_H_
