// Replicas whose writers never stop: followers that are behind, and the space that files take.
#include "raft-storage/catch_up.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft-core/seeded_random.h"
#include "raft-core/text.h"
#include "raft-storage/replica.h"
#include "raft-storage/testing/simulated_disk.h"

namespace raft {
namespace {

constexpr uint64_t kValueBytes = 1000;
constexpr uint64_t kSnapshotBytes = 20'000;
constexpr uint64_t kBound = 16 * kSnapshotBytes;
constexpr int kElectionTicks = 10;

// A node whose state has the size that the last entry names.
class SizedMember : public Application {
 public:
  SizedMember(const ReplicaOptions& options, std::deque<Message>* network)
      : options_(options), random_(options.identity.node.value()), network_(network) {
    Start();
  }
  void Start() {
    replica = nullptr;
    ASSERT_TRUE(Replica::Open(&disk, "d", options_, this, &random_, &logger_, &replica).ok());
  }
  const Node& node() const { return *replica->node(); }
  uint64_t FileBytes(std::string_view prefix = "") {
    uint64_t bytes = 0;
    for (const std::string& name : Files(prefix)) bytes += disk.Content("d/" + name).size();
    return bytes;
  }
  std::vector<std::string> Files(std::string_view prefix) {
    std::vector<std::string> names;
    EXPECT_TRUE(disk.List("d", &names).ok());
    std::erase_if(names, [&](const std::string& name) { return !name.starts_with(prefix); });
    return names;
  }

  SimulatedDisk disk;
  std::unique_ptr<Replica> replica;
  // The first words of the entries after the size, and the indexes of snapshots.
  std::vector<std::string> applied;
  std::vector<Index> saved;
  int restored = 0;

 private:
  void Send(const Message& message) override { network_->push_back(message); }
  void Apply(const Entry& entry) override {
    const std::string text(entry.data.view());
    size_ = std::stoull(text);
    applied.push_back(text.substr(text.find(' ') + 1, text.find('.') - text.find(' ') - 1));
  }
  Status Save(SnapshotWriter* writer) override {
    saved.push_back(writer->info().position.index);
    return writer->Append(std::string(size_, 's'));
  }
  Status Restore(SnapshotReader* reader) override {
    std::string state;
    const Status status = ReadWholeState(reader, &state);
    size_ = state.size();
    restored += size_ > 0 ? 1 : 0;
    return status;
  }
  uint64_t StateBytes() const override { return size_; }

  const ReplicaOptions options_;
  SeededRandom random_;
  NullLogger logger_;
  std::deque<Message>* const network_;
  size_t size_ = 0;
};

// Node 1 leads. The line to node 3 carries so many bytes in a tick, and takes a tick.
class UnderLoad : public testing::Test {
 protected:
  UnderLoad() {
    options_.first_members.voters = {NodeId(1), NodeId(2), NodeId(3)};
    options_.log.segment_size = 10'000;
    options_.log.prepared_bytes = 0;
    options_.snapshot_bytes = kSnapshotBytes;
    options_.snapshot_piece_bytes = 500;
    options_.slow_writers = true;
    options_.config.max_message_bytes = 2000;
    options_.config.max_inflight_bytes = 20'000;
  }
  void Start() {
    for (const NodeId id : options_.first_members.voters) Add(id);
    leader().replica->node()->Campaign();
    Run(3, 0);
    ASSERT_EQ(leader().node().role(), Role::kLeader);
  }
  void Add(NodeId id) {
    options_.identity = {1, id};
    members_[id] = std::make_unique<SizedMember>(options_, &network_);
  }
  SizedMember& leader() { return *members_[NodeId(1)]; }
  SizedMember& second() { return *members_[NodeId(2)]; }
  SizedMember& slow() { return *members_[NodeId(3)]; }
  uint64_t Lag() { return leader().replica->applied().index - slow().replica->applied().index; }

  Bytes Value(const std::string& name) const {
    std::string text = Cat(state_bytes_, " ", name);
    text.resize(std::max<size_t>(value_bytes_, text.size() + 1), '.');
    return Bytes(text);
  }
  // In each tick, the clients that have their answers write again.
  void Run(int ticks, size_t clients) {
    for (; ticks > 0; --ticks) {
      for (const auto& [id, member] : members_) member->replica->Tick();
      for (; written_ < leader().applied.size() + clients; ++written_) {
        ASSERT_TRUE(leader().replica->Propose(Value("leader")).ok());
      }
      for (credit_ += line_bytes_; !line_.empty() && credit_ > 0; line_.pop_front()) {
        const Message& message = line_.front();
        credit_ -= static_cast<int64_t>(PayloadSize(message.entries));
        if (message.snapshot != nullptr) credit_ -= std::ssize(message.snapshot->data.view());
        static_cast<void>(slow().replica->Receive(message));
      }
      credit_ = std::min<int64_t>(credit_, 0);
      Settle();
      most_file_bytes_ = std::max(most_file_bytes_, leader().FileBytes("log-"));
      was_slowed_ |= leader().replica->slows_writers();
    }
  }
  void Settle() {
    do {
      for (const Message& message : std::exchange(network_, {})) {
        if (message.to != NodeId(3)) {
          static_cast<void>(members_[message.to]->replica->Receive(message));
        } else if (line_bytes_ > 0) {
          line_.push_back(message);
        }
      }
      for (const auto& [id, member] : members_) ASSERT_TRUE(member->replica->Work().ok());
    } while (!network_.empty());
  }
  // Node 3 misses so much that it needs a snapshot, and returns behind a line of this speed.
  void ReturnWith(int64_t line_bytes) {
    Start();
    line_bytes_ = 0;
    Run(60, 10);
    ASSERT_GT(leader().node().first_index(), slow().node().last_index().Next());
    line_bytes_ = line_bytes;
  }
  void RunUntilCaughtUp(size_t clients) {
    for (int tick = 0; Lag() > 2 * clients; ++tick) {
      ASSERT_LT(tick, 1000) << "entries behind: " << Lag();
      Run(1, clients);
    }
  }
  void RunUntilSlowed() {
    for (int tick = 0; leader().replica->held_bytes() == 0; ++tick) {
      ASSERT_LT(tick, 1000);
      Run(1, 10);
    }
  }

  ReplicaOptions options_;
  std::deque<Message> network_;
  std::map<NodeId, std::unique_ptr<SizedMember>> members_;
  std::deque<Message> line_;
  // 0: all is lost.
  int64_t line_bytes_ = 1 << 30;
  int64_t credit_ = 0;
  uint64_t state_bytes_ = 50'000;
  size_t value_bytes_ = kValueBytes;
  size_t written_ = 0;
  uint64_t most_file_bytes_ = 0;
  bool was_slowed_ = false;
};

TEST_F(UnderLoad, AFastFollowerCatchesUpWithOneSnapshotAndSlowsNobody) {
  state_bytes_ = 30'000;
  ReturnWith(100'000);
  RunUntilCaughtUp(10);
  EXPECT_EQ(slow().restored, 1);
  EXPECT_FALSE(was_slowed_);
}

TEST_F(UnderLoad, WritersAreSlowedUntilASlowFollowerHasCaughtUp) {
  ReturnWith(4000);
  RunUntilCaughtUp(10);
  EXPECT_EQ(slow().restored, 1);
  EXPECT_TRUE(was_slowed_);
  EXPECT_LT(most_file_bytes_, kBound + 2 * options_.log.segment_size);
  line_bytes_ = 100'000;
  Run(kElectionTicks, 10);
  EXPECT_FALSE(leader().replica->slows_writers());
  EXPECT_EQ(leader().applied.size(), written_);
  Run(3 * kElectionTicks, 10);
  EXPECT_LT(leader().FileBytes("log-"), 3 * state_bytes_);
}

TEST_F(UnderLoad, AFollowerThatStaysAtItsDistanceIsWaitedFor) {
  Start();
  line_bytes_ = 1;
  Run(4, 10);
  // Exactly what the clients write.
  line_bytes_ = 10 * kValueBytes;
  RunUntilCaughtUp(10);
  EXPECT_TRUE(was_slowed_);
  EXPECT_EQ(slow().restored, 0);
}

// Programs may learn an entry's index so.
TEST_F(UnderLoad, ByDefaultAProposalIsInTheLogAtOnce) {
  options_.slow_writers = ReplicaOptions().slow_writers;
  ReturnWith(4000);
  for (int tick = 0; tick < 100; ++tick) {
    const Index before = leader().node().last_index();
    Run(1, 10);
    ASSERT_EQ(leader().node().last_index(), before + 10);
  }
}

TEST_F(UnderLoad, AMembershipChangeOvertakesNoHeldProposal) {
  ReturnWith(4000);
  RunUntilSlowed();
  MembershipChange change;
  change.steps = {{MembershipChangeType::kRemove, NodeId(1)}};
  ASSERT_TRUE(leader().replica->ProposeMembershipChange(change).ok());
  Settle();
  EXPECT_EQ(second().applied.size(), written_);
}

TEST_F(UnderLoad, WritersWaitForAFrozenFollowerForOneTimeout) {
  ReturnWith(4000);
  while (slow().applied.empty() && written_ < 10'000) Run(1, 10);
  RunUntilSlowed();
  line_bytes_ = 0;
  line_.clear();
  Run(kElectionTicks + 2, 10);
  EXPECT_EQ(leader().applied.size(), written_);
}

TEST_F(UnderLoad, WithABoundOf0NothingIsKeptAndNobodySlowed) {
  options_.catch_up_bytes = 0;
  ReturnWith(4000);
  Run(200, 10);
  EXPECT_GT(slow().restored, 3);
  EXPECT_FALSE(was_slowed_);
  EXPECT_LT(most_file_bytes_, 3 * state_bytes_);
}

TEST_F(UnderLoad, AHopelessFollowerNeitherStopsWritersNorFillsTheDisk) {
  ReturnWith(200);
  int free_ticks = 0;
  for (int tick = 0; tick < 1000; tick += 2 * kElectionTicks + 1) {
    const size_t before = written_;
    Run(2 * kElectionTicks + 1, 10);
    ASSERT_GE(leader().applied.size(), before) << tick;
    free_ticks += leader().replica->slows_writers() ? 0 : 2 * kElectionTicks + 1;
  }
  EXPECT_TRUE(was_slowed_);
  EXPECT_GT(free_ticks, 500);
  EXPECT_LT(most_file_bytes_, kBound + 4 * options_.log.segment_size);
}

TEST_F(UnderLoad, NobodyWaitsForAFollowerThatIsUnreachable) {
  ReturnWith(4000);
  RunUntilSlowed();
  line_bytes_ = 0;
  line_.clear();
  leader().replica->ReportUnreachable(NodeId(3));
  Run(1, 10);
  EXPECT_EQ(leader().applied.size(), written_);
}

TEST_F(UnderLoad, NodesTakeTurnsAndKeepTheirOrderWhileWritersAreSlowed) {
  ReturnWith(4000);
  RunUntilSlowed();
  const size_t first = leader().applied.size();
  for (const char* const name : {"a", "b", "c"}) {
    ASSERT_TRUE(second().replica->Propose(Value(name)).ok());
  }
  Run(2 * kElectionTicks + 1, 0);
  std::string order;
  for (size_t i = first; i < leader().applied.size(); ++i) order += leader().applied[i][0];
  EXPECT_NE(order.find("alblcl"), std::string::npos) << order;
}

TEST_F(UnderLoad, HeldProposalsCountAsUncommitted) {
  options_.config.max_uncommitted_bytes = 15 * kValueBytes;
  ReturnWith(4000);
  RunUntilSlowed();
  int taken = 0;
  while (taken < 100 && leader().replica->Propose(Value("more")).ok()) ++taken;
  EXPECT_LT(taken, 15);
}

TEST_F(UnderLoad, ALongSilenceDoesNotCostWhatHasArrived) {
  ReturnWith(4000);
  for (int tick = 0; slow().Files("snapshot-").size() < 2; ++tick) {
    ASSERT_LT(tick, 100);
    Run(1, 1);
  }
  const std::string receiving = slow().Files("snapshot-").back();
  Run(3, 1);
  line_bytes_ = 0;
  line_.clear();
  Run(10 * kElectionTicks, 1);
  line_bytes_ = 4000;
  RunUntilCaughtUp(1);
  EXPECT_EQ(slow().restored, 1);
  EXPECT_GT(slow().applied.size(), 10u * kElectionTicks) << receiving;
}

TEST_F(UnderLoad, OnlyANewMemberCostsASnapshotAndOnlyTheLeader) {
  Start();
  const auto change = [&](MembershipChangeType type, uint64_t node) {
    MembershipChange one;
    one.steps = {{type, NodeId(node)}};
    ASSERT_TRUE(leader().replica->ProposeMembershipChange(one).ok());
    Run(3, 0);
  };
  change(MembershipChangeType::kUpdate, 3);
  EXPECT_TRUE(leader().saved.empty());
  options_.first_members = {};
  Add(NodeId(4));
  change(MembershipChangeType::kAddLearner, 4);
  change(MembershipChangeType::kAddVoter, 4);
  EXPECT_EQ(leader().saved.size(), 1u);
  EXPECT_TRUE(second().saved.empty());
  EXPECT_TRUE(members_[NodeId(4)]->node().membership().voters.Contains(NodeId(4)));
}

TEST_F(UnderLoad, TheNextLeaderMakesTheSnapshotThatNamesANewMember) {
  Start();
  options_.first_members = {};
  MembershipChange change;
  change.steps = {{MembershipChangeType::kAddLearner, NodeId(4)}};
  Add(NodeId(4));
  ASSERT_TRUE(leader().replica->ProposeMembershipChange(change).ok());
  Run(3, 0);
  leader().replica->node()->TransferLeadership(NodeId(2));
  // It is new to the next leader.
  Add(NodeId(4));
  Run(kElectionTicks, 0);
  EXPECT_EQ(second().saved.size(), 1u);
  EXPECT_TRUE(members_[NodeId(4)]->node().membership().learners.Contains(NodeId(4)));
}

TEST_F(UnderLoad, NodesMakeLargeSnapshotsAtDifferentEntries) {
  options_.snapshot_bytes = 6 << 20;
  options_.log.segment_size = 1 << 20;
  options_.config = {};
  value_bytes_ = 100'000;
  Start();
  for (const char* const when : {"in a new group", "after a snapshot of all"}) {
    SCOPED_TRACE(when);
    for (const auto& [id, member] : members_) member->saved.clear();
    Run(130, 1);
    std::set<Index> starts;
    for (const auto& [id, member] : members_) {
      ASSERT_EQ(member->saved.size(), 2u) << id.value();
      starts.insert(member->saved.begin(), member->saved.end());
      member->replica->RequestSnapshot();
    }
    ASSERT_EQ(starts.size(), 6u);
    for (auto start = starts.begin(); std::next(start) != starts.end(); ++start) {
      EXPECT_GE(*std::next(start) - *start, 15u);
    }
    Run(3, 0);
  }
}

class AfterADeletion : public UnderLoad {
 protected:
  void SetUp() override {
    options_.snapshot_bytes = 1 << 20;
    options_.log.segment_size = 16 << 20;
    options_.config = {};
    state_bytes_ = 1 << 20;
    value_bytes_ = 100'000;
    Start();
    Run(30, 1);
    value_bytes_ = 0;
  }
  void Delete() {
    state_bytes_ = 10;
    Run(1, 1);
  }
  void ExpectSmallFiles() {
    for (const auto& [id, member] : members_) {
      EXPECT_LT(member->FileBytes(), 20'000u) << id.value();
      EXPECT_EQ(member->Files("snapshot-").size(), 2u) << id.value();
    }
  }
};

TEST_F(AfterADeletion, TheSpaceReturnsAndEitherSnapshotSuffices) {
  Delete();
  Run(5 * kElectionTicks, 0);
  ExpectSmallFiles();
  const size_t snapshots = leader().saved.size();
  Run(20 * kElectionTicks, 0);
  EXPECT_EQ(leader().saved.size(), snapshots);
  second().disk.SetContent("d/" + second().Files("snapshot-").back(), "damaged");
  second().Start();
  Run(3, 0);
  EXPECT_EQ(second().replica->applied(), leader().replica->applied());
}

TEST_F(AfterADeletion, TheSpaceReturnsWheneverANodeIsStartedAgain) {
  Delete();
  for (const size_t before = second().saved.size(); second().saved.size() == before;) {
    second().replica->Tick();
    ASSERT_TRUE(second().replica->Work().ok());
  }
  network_.clear();
  second().Start();
  Run(8 * kElectionTicks, 0);
  ExpectSmallFiles();
}

TEST_F(AfterADeletion, TheLogOfASmallStateGoesThoughThatIsWrittenAgain) {
  state_bytes_ = 1000;
  Run(5 * kElectionTicks, 1);
  value_bytes_ = 100'000;
  Run(6, 1);
  value_bytes_ = 0;
  Delete();
  state_bytes_ = 1000;
  Run(5 * kElectionTicks, 1);
  ExpectSmallFiles();
}

TEST_F(AfterADeletion, TheSpaceReturnsOnANodeThatWasAway) {
  line_bytes_ = 0;
  Delete();
  Run(15 * kElectionTicks, 0);
  EXPECT_LT(leader().FileBytes(), 20'000u);
  line_bytes_ = 100'000;
  Run(8 * kElectionTicks, 0);
  ExpectSmallFiles();
}

TEST_F(AfterADeletion, AStateThatFillsAgainAndAgainCostsSnapshotsOnce) {
  const size_t snapshots = leader().saved.size();
  for (int round = 0; round < 10; ++round) {
    Delete();
    Run(kElectionTicks, 0);
    state_bytes_ = 1 << 20;
    Run(1, 1);
  }
  EXPECT_LE(leader().saved.size(), snapshots + 2);
}

}  // namespace
}  // namespace raft
