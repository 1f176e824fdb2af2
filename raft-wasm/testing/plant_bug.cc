// Makes raftd-planted turn on the bug whose number is in RAFT_PLANTED_BUG.
#include <cstdlib>

#include "raft-core/planted_bug.h"

namespace {

[[gnu::constructor]] void PlantBug() {
#ifdef RAFT_PLANTED_BUGS
  if (const char* number = std::getenv("RAFT_PLANTED_BUG")) {
    raft::planted_bug = static_cast<raft::Bug>(std::strtol(number, nullptr, 10));
  }
#endif
}

}  // namespace
