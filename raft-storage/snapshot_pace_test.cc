#include "raft-storage/snapshot_pace.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace raft {
namespace {

constexpr int64_t kTickBytes = 1000;
constexpr int kTicks = 900;

struct Outcome {
  int64_t bytes = 0;
  int busy_ticks = 0;
};

// A disk takes so many bytes in a tick, and a small entry is applied at an interval of ticks.
Outcome Pass(int64_t disk_bytes, int interval) {
  SnapshotPace pace(kTickBytes);
  pace.Begin();
  Outcome outcome;
  for (int tick = 0; tick < kTicks; ++tick) {
    if (tick % interval == 0) pace.Applied(0);
    pace.Tick();
    outcome.busy_ticks += pace.MayWrite() ? 1 : 0;
    for (int64_t left = disk_bytes; left > 0 && pace.MayWrite(); left -= 10) {
      pace.Wrote(10);
      outcome.bytes += 10;
    }
  }
  return outcome;
}

TEST(SnapshotPace, HurriesOnAFastDiskOrAnIdleNode) {
  EXPECT_GE(Pass(3 * kTickBytes, 1).bytes, kTicks * kTickBytes * 9 / 10);
  EXPECT_GT(Pass(100 * kTickBytes, 1).bytes, 3 * kTicks * kTickBytes);
  EXPECT_GT(Pass(4 * kTickBytes, kTicks).bytes, 3 * kTicks * kTickBytes);
}

TEST(SnapshotPace, LeavesASlowDiskToTheWritersMostOfTheTime) {
  for (const int interval : {1, 4}) {
    for (const int64_t disk_bytes : {kTickBytes / 10, kTickBytes, 2 * kTickBytes}) {
      EXPECT_EQ(Pass(disk_bytes, interval).busy_ticks, kTicks / 3) << disk_bytes;
    }
  }
}

}  // namespace
}  // namespace raft
