// Draws one of a few values.
#ifndef RAFT_SIM_DRAW_H_
#define RAFT_SIM_DRAW_H_

#include <cstdint>
#include <initializer_list>

#include "raft-core/random_source.h"

namespace raft::sim {

inline uint64_t Draw(RandomSource* random, std::initializer_list<uint64_t> values) {
  return values.begin()[random->Below(values.size())];
}

}  // namespace raft::sim

#endif  // RAFT_SIM_DRAW_H_
