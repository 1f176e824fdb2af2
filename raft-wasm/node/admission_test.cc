#include "raft-wasm/node/admission.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "raft-wasm/redis/memory_limits.h"
#include "raft-wasm/redis/request.h"

namespace raftd {
namespace {

constexpr uint64_t kLimit = 1'600'000;
constexpr uint64_t kOrigin = 7;

// A node whose log applies entries when the test says so.
class AdmissionTest : public testing::Test, private AdmissionClient {
 protected:
  std::string Encode(uint64_t origin, const redis::Arguments& command) {
    redis::RequestHeader header;
    header.origin = origin;
    header.ticket = ++ticket_;
    std::string data;
    redis::EncodeHeader(header, &data);
    redis::EncodeCommand(command, &data);
    return data;
  }
  uint64_t Submit(const redis::Arguments& command) {
    std::string data = Encode(kOrigin, command);
    const uint64_t ticket = ticket_;
    admission_.Submit(ticket, std::move(data), command[0] == "COPY");
    return ticket;
  }
  void Apply(std::string_view data) {
    redis::Applied applied;
    ASSERT_TRUE(database_.Apply(raft::Index(++index_), data, &applied).ok());
    replies_[applied.ticket] = applied.result.reply;
    peak_ = std::max(peak_, database_.used_bytes());
    admission_.Applied(applied.ticket);
  }
  void Drain() {
    while (!log_.empty() || barrier_ != 0) {
      for (const std::string& data : std::exchange(log_, {})) Apply(data);
      if (barrier_ != 0) admission_.Ready(std::exchange(barrier_, 0));
      admission_.Work();
    }
  }

  void Propose(uint64_t ticket, std::string_view data) override {
    EXPECT_LT(std::exchange(proposed_, ticket), ticket);
    log_.emplace_back(data);
  }
  void Refuse(uint64_t ticket, std::string_view error) override { replies_[ticket] = error; }
  uint64_t AskForBarrier() override { return barrier_ = ++ticket_; }
  size_t CountConnectedNodes() const override { return nodes_; }

  redis::Database database_{kOrigin};
  Admission admission_{kLimit, &database_, this};
  std::deque<std::string> log_;
  std::map<uint64_t, std::string> replies_;
  uint64_t ticket_ = 0;
  uint64_t proposed_ = 0;
  uint64_t barrier_ = 0;
  uint64_t index_ = 0;
  uint64_t peak_ = 0;
  size_t nodes_ = 1;
};

TEST_F(AdmissionTest, KeepsAPipelineOfCopiesWithinTheLimit) {
  Submit({"SET", "template", std::string(50'000, 'x')});
  uint64_t last_copy = 0;
  for (int i = 0; i < 100; ++i) last_copy = Submit({"COPY", "template", std::to_string(i)});
  Submit({"DEL", "0"});
  const uint64_t after_deletion = Submit({"COPY", "template", "0"});
  Drain();
  EXPECT_LE(peak_, kLimit);
  EXPECT_GT(peak_, kLimit - 100'000);
  EXPECT_TRUE(replies_[last_copy].starts_with("OOM "));
  EXPECT_EQ(replies_[after_deletion], ":1\r\n");
}

TEST_F(AdmissionTest, HasASmallShareOfTheLimitInFlight) {
  for (int i = 0; i < 100; ++i) Submit({"SET", std::to_string(i), std::string(10'000, 'x')});
  EXPECT_GT(log_.size(), 1U);
  EXPECT_LE(log_.size() * 10'000, kLimit / 16);
  Drain();
  EXPECT_EQ(database_.size(), 100U);
}

TEST_F(AdmissionTest, LeavesRoomForTheLargeWritesOfOtherNodes) {
  nodes_ = 3;
  const uint64_t large = Submit({"SETRANGE", "a", "900000", "x"});
  Drain();
  EXPECT_TRUE(replies_[large].starts_with("OOM "));
}

TEST_F(AdmissionTest, RefusesNothingBecauseOfAStaleState) {
  Apply(Encode(kOrigin + 1, {"SET", "a", std::string(kLimit, 'x')}));
  // It has been acknowledged elsewhere, and is not applied here yet.
  log_.push_back(Encode(kOrigin + 1, {"DEL", "a"}));
  const uint64_t write = Submit({"SET", "b", "1"});
  Drain();
  EXPECT_EQ(replies_[write], "+OK\r\n");
}

TEST_F(AdmissionTest, FailsTheWaitingWritesWithTheOneInFlight) {
  const uint64_t first = Submit({"SET", "a", "1"});
  const uint64_t second = Submit({"COPY", "a", "b"});
  admission_.Failed(first, "TRYAGAIN");
  EXPECT_EQ(replies_[second], "TRYAGAIN");
  // The first may still take effect.
  const uint64_t third = Submit({"SET", "c", "1"});
  EXPECT_EQ(log_.size(), 1U);
  Drain();
  EXPECT_EQ(replies_[third], "+OK\r\n");
}

TEST_F(AdmissionTest, ALowerLimitRefusesOnlyTheWritesOfItsOwnNode) {
  for (const uint64_t other : {2 * kLimit, uint64_t{0}}) {
    Apply(Encode(kOrigin + 1, {"FLUSHALL"}));
    Apply(redis::EncodeMemoryLimits({{1, kLimit}, {2, other}}));
    Apply(Encode(kOrigin + 1, {"SET", "a", std::string(kLimit, 'x')}));
    const uint64_t write = Submit({"SET", "b", "1"});
    Drain();
    EXPECT_TRUE(replies_[write].starts_with("OOM "));
    EXPECT_GT(database_.used_bytes(), kLimit);
  }
}

TEST_F(AdmissionTest, ALowerLimitAdmitsALargeWriteThatFits) {
  Apply(redis::EncodeMemoryLimits({{1, kLimit}, {2, 2 * kLimit}}));
  nodes_ = 3;
  const uint64_t write = Submit({"SET", "a", std::string(kLimit * 9 / 20, 'x')});
  Drain();
  EXPECT_EQ(replies_[write], "+OK\r\n");
}

TEST_F(AdmissionTest, LeavesRefusalsToAStateWithATableWhichMayBeCleared) {
  Apply(redis::EncodeMemoryLimits({{1, kLimit}}));
  // Without a table, this write would have to leave room for those of the other nodes.
  nodes_ = 3;
  const uint64_t write = Submit({"SET", "template", std::string(kLimit * 9 / 20, 'x')});
  Drain();
  EXPECT_EQ(replies_[write], "+OK\r\n");
  for (int i = 0; i < 100; ++i) Submit({"COPY", "template", std::to_string(i)});
  const uint64_t members[] = {1, 2};
  database_.KeepLimitsOf(members);
  Drain();
  EXPECT_EQ(database_.size(), 2U);
}

}  // namespace
}  // namespace raftd
