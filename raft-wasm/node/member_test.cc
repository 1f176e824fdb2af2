// Whole clusters in one process: their connections are real, their disks and their time are not.
#include "raft-wasm/node/member.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "raft-core/seeded_random.h"
#include "raft-storage/salvage.h"
#include "raft-storage/testing/simulated_disk.h"
#include "raft-wasm/net/testing/reserved_ports.h"
#include "raft-wasm/node/administration.h"

namespace raftd {
namespace {

using raft::NodeId;
using raft::Status;

class Lines : public raft::Logger {
 public:
  bool Enabled(raft::LogLevel level) const override { return level >= raft::LogLevel::kInfo; }
  void Write(raft::LogLevel, std::string_view line) override { text.append(line) += "\n"; }

  std::string text;
};

// A node whose state is the list of all that was written, each once.
class TestNode : public MemberClient {
 public:
  explicit TestNode(Options options, std::unique_ptr<raft::SimulatedDisk> disk =
                                         std::make_unique<raft::SimulatedDisk>())
      : options_(std::move(options)), disk_(std::move(disk)) {}

  void Start() {
    static uint64_t incarnations = 0;
    incarnation_ = ++incarnations;
    random_.emplace(incarnation_);
    Descriptor listener;
    uint16_t port = 0;
    Status status = Listen(options_.own_address(), &listener, &port);
    ASSERT_TRUE(status.ok()) << status.message();
    status = Member::Open(options_, disk_.get(), std::move(listener), incarnation_, this, &*random_,
                          &lines_, nullptr, &member_);
    ASSERT_TRUE(status.ok()) << status.message();
  }
  // The process ends at once, and with it what was not made durable.
  void Kill() {
    member_ = nullptr;
    disk_ = disk_->AfterPowerLoss({});
  }
  void Move(const Endpoint& address) { options_.address = address; }

  // Entries are "incarnation request text". What was overtaken or is there already is left out.
  Status Apply(raft::Index, std::string_view data, RequestId* request) override {
    const std::string text(data);
    char* rest = nullptr;
    const uint64_t incarnation = std::strtoull(text.c_str(), &rest, 10);
    const RequestId id = std::strtoull(rest, &rest, 10);
    if (rest + 1 == unknown) return Status(raft::StatusCode::kInvalidConfig, "upgrade this node");
    if (id > last_[incarnation]) {
      last_[incarnation] = id;
      state.emplace_back(rest + 1);
    }
    if (incarnation == incarnation_) {
      *request = id;
      // Copies of a long state would take all memory.
      done[id] = state.size() <= 2000 ? state : std::vector<std::string>{state.back()};
    }
    return Status::Ok();
  }
  RequestId Write(const std::string& text) {
    ++last_request_;
    member_->Write(last_request_, raft::Cat(incarnation_, " ", last_request_, " ", text));
    return last_request_;
  }
  RequestId Read() {
    member_->Read(++last_request_);
    return last_request_;
  }
  Status Change(raft::MembershipChangeType type, NodeId node, RequestId* request) {
    *request = ++last_request_;
    raft::MembershipChange change;
    change.steps = {{type, node}};
    return member_->Change(*request, change);
  }
  void Ready(RequestId request) override { done[request] = state; }
  void Fail(RequestId request, Failure failure) override { failed[request] = failure; }
  void KeepAddresses(std::string addresses) override { addresses_ = std::move(addresses); }
  Status Save(raft::SnapshotWriter* writer) override {
    std::string text = raft::Cat(addresses_, "--\n");
    for (const auto& [incarnation, id] : last_) text += raft::Cat(incarnation, " ", id, "\n");
    text += "--\n";
    for (const std::string& each : state) text += each + "\n";
    return writer->Append(text);
  }
  Status Restore(raft::SnapshotReader* reader, std::string* addresses) override {
    std::string text;
    const Status status = raft::ReadWholeState(reader, &text);
    state.clear();
    last_.clear();
    addresses_.clear();
    int part = 0;
    for (size_t end; (end = text.find('\n')) != std::string::npos; text.erase(0, end + 1)) {
      const std::string line = text.substr(0, end);
      if (line == "--") {
        ++part;
      } else if (part == 0) {
        addresses_ += line + "\n";
      } else if (part == 1) {
        char* rest = nullptr;
        const uint64_t incarnation = std::strtoull(line.c_str(), &rest, 10);
        last_[incarnation] = std::strtoull(rest, nullptr, 10);
      } else {
        state.push_back(line);
      }
    }
    *addresses = addresses_;
    return status;
  }

  Member* member() { return member_.get(); }
  raft::SimulatedDisk* disk() { return disk_.get(); }
  const Options& options() const { return options_; }
  const std::string& log() const { return lines_.text; }

  std::vector<std::string> state;
  // The state that each request saw.
  std::map<RequestId, std::vector<std::string>> done;
  std::map<RequestId, Failure> failed;
  // What this node is too old to apply, if there is something.
  std::optional<std::string> unknown;
  Status status;

 private:
  Options options_;
  std::unique_ptr<raft::SimulatedDisk> disk_;
  std::optional<raft::SeededRandom> random_;
  uint64_t incarnation_ = 0;
  RequestId last_request_ = 0;
  // The last write of each incarnation that is in the state.
  std::map<uint64_t, RequestId> last_;
  std::string addresses_;
  Lines lines_;
  std::unique_ptr<Member> member_;
};

// A node of which there is only the connection: the test says what it sends.
class Puppet : public TransportClient {
 public:
  Puppet(NodeId id, const Endpoint& place) : id_(id), random_(id.value()) {
    Descriptor listener;
    uint16_t port = 0;
    EXPECT_TRUE(Listen(place, &listener, &port).ok());
    transport_.emplace(TransportOptions{Options().cluster, id, id.value()}, std::move(listener),
                       this, &random_, &lines_);
  }

  void TakeMessage(const raft::Message& message) override { received.push_back(message); }
  void TakeJoin(NodeId, std::string_view) override {}

  Transport& transport() { return *transport_; }
  void Send(raft::Message message) {
    message.from = id_;
    transport_->Send(message);
  }
  void Round() {
    PollSet polled;
    transport_->Watch(&polled);
    ASSERT_TRUE(polled.Wait(1).ok());
    transport_->Tick();
    transport_->Handle(polled);
    transport_->Flush();
  }

  std::vector<raft::Message> received;

 private:
  const NodeId id_;
  raft::SeededRandom random_;
  Lines lines_;
  std::optional<Transport> transport_;
};

class MemberTest : public testing::Test {
 protected:
  Endpoint NewEndpoint() { return {"127.0.0.1", ports_.Add()}; }

  void StartCluster(uint64_t size, uint64_t snapshot_bytes = 1 << 20) {
    Options options;
    options.data = "data";
    options.snapshot_bytes = snapshot_bytes;
    for (uint64_t id = 1; id <= size; ++id) options.peers[NodeId(id)] = NewEndpoint();
    for (uint64_t id = 1; id <= size; ++id) {
      options.id = NodeId(id);
      nodes_.push_back(std::make_unique<TestNode>(options));
      nodes_.back()->Start();
    }
    ASSERT_TRUE(RunUntil([&] { return Leader() != nullptr; }));
  }
  Options OptionsToJoin(uint64_t id, const TestNode& contact) {
    Options options;
    options.data = "data";
    options.id = NodeId(id);
    options.address = NewEndpoint();
    options.join = contact.options().own_address();
    return options;
  }
  TestNode* StartJoining(uint64_t id, const TestNode& contact, bool learner = false) {
    Options options = OptionsToJoin(id, contact);
    options.learner = learner;
    nodes_.push_back(std::make_unique<TestNode>(options));
    nodes_.back()->Start();
    return nodes_.back().get();
  }

  // Lets a node do what there is to do, after so many ticks.
  void Run(TestNode* node, uint64_t ticks) {
    PollSet polled;
    node->member()->Watch(&polled);
    ASSERT_TRUE(polled.Wait(1).ok());
    if (ticks > 0) node->member()->Tick(ticks);
    node->member()->Handle(polled);
    node->status = node->member()->Work();
  }
  void Round() {
    for (const auto& node : nodes_) {
      if (node->member() != nullptr && node->status.ok()) Run(node.get(), 1);
    }
  }
  // False if it takes very long.
  bool RunUntil(const std::function<bool()>& condition) {
    for (int round = 0; round < 5000; ++round) {
      if (condition()) return true;
      Round();
    }
    for (const auto& node : nodes_) ADD_FAILURE() << "log of a node:\n" << node->log();
    return false;
  }

  // Until all know where the others are, and no follower's clients have wanted anything lately.
  void RunQuietly() {
    ASSERT_TRUE(RunUntil([&] {
      return std::all_of(nodes_.begin(), nodes_.end(), [&](const auto& node) {
        return node->member()->addresses().all().size() == nodes_.size();
      });
    }));
    for (int round = 0; round < 20; ++round) Round();
  }

  // The node that all living nodes take for their leader, or null.
  TestNode* Leader() {
    std::set<NodeId> leaders;
    TestNode* leader = nullptr;
    for (const auto& node : nodes_) {
      if (node->member() == nullptr) continue;
      leaders.insert(node->member()->leader());
      if (node->member()->IsLeader()) leader = node.get();
    }
    return leaders.size() == 1 ? leader : nullptr;
  }
  TestNode* Follower() {
    for (const auto& node : nodes_) {
      if (node->member() != nullptr && !node->member()->IsLeader()) return node.get();
    }
    return nullptr;
  }
  // More than a log has prepared its last segment for, so that only a disk with space takes it.
  static std::string Large() { return std::string(raft::LogOptions().prepared_bytes + 1, 'x'); }
  void Write(TestNode* node, const std::string& data) {
    const RequestId id = node->Write(data);
    ASSERT_TRUE(RunUntil([&] { return node->done.contains(id); })) << data;
  }

  ReservedPorts ports_;
  std::vector<std::unique_ptr<TestNode>> nodes_;
};

TEST_F(MemberTest, EveryNodeTakesWritesAndReads) {
  StartCluster(3);
  for (int i = 0; i < 30; ++i) {
    TestNode* const writer = nodes_[i % 3].get();
    TestNode* const reader = nodes_[(i + 1) % 3].get();
    Write(writer, std::to_string(i));
    const RequestId read = reader->Read();
    ASSERT_TRUE(RunUntil([&] { return reader->done.contains(read); }));
    EXPECT_EQ(reader->done[read].back(), std::to_string(i));
  }
}

TEST_F(MemberTest, WhatArrivesTogetherIsMadeDurableTogether) {
  StartCluster(1);
  TestNode* const node = nodes_[0].get();
  Write(node, "first");
  // Only once its address is known is there nothing else to write.
  ASSERT_TRUE(
      RunUntil([&] { return node->member()->addresses().Find(node->options().id) != nullptr; }));
  for (int i = 0; i < 1000; ++i) node->Write(std::to_string(i));
  const uint64_t operations = node->disk()->operations();
  ASSERT_TRUE(RunUntil([&] { return node->state.size() == 1001; }));
  EXPECT_LT(node->disk()->operations() - operations, 10u);
}

// A round that takes longer than an election timeout would cost a leader its place.
TEST_F(MemberTest, ProposesOnlySoManyWritesAtOnce) {
  StartCluster(1);
  TestNode* const node = nodes_[0].get();
  constexpr size_t kCount = 250'000;
  for (size_t i = 0; i < kCount; ++i) node->Write("x");
  Round();
  EXPECT_GT(node->state.size(), 0u);
  EXPECT_LT(node->state.size(), kCount);
  EXPECT_TRUE(node->member()->HasWork());
  ASSERT_TRUE(RunUntil([&] { return node->state.size() == kCount; }));
  EXPECT_FALSE(node->member()->HasWork());
}

TEST_F(MemberTest, WritesOutliveTheirLeader) {
  StartCluster(3);
  std::vector<std::string> expected;
  for (int round = 0; round < 5; ++round) {
    TestNode* const client = Follower();
    std::vector<RequestId> writes;
    for (int i = 0; i < 20; ++i) {
      expected.push_back(std::to_string(round * 100 + i));
      writes.push_back(client->Write(expected.back()));
      if (i % 5 == 0) Round();
    }
    TestNode* const leader = Leader();
    ASSERT_NE(leader, nullptr);
    leader->Kill();
    ASSERT_TRUE(RunUntil([&] {
      return std::all_of(writes.begin(), writes.end(),
                         [&](RequestId id) { return client->done.contains(id); });
    }));
    leader->Start();
    ASSERT_TRUE(RunUntil([&] { return Leader() != nullptr; }));
  }
  // Each once, and in the order in which they were given.
  ASSERT_TRUE(RunUntil([&] {
    return std::all_of(nodes_.begin(), nodes_.end(),
                       [&](const auto& node) { return node->state.size() == expected.size(); });
  }));
  for (const auto& node : nodes_) EXPECT_EQ(node->state, expected);
}

TEST_F(MemberTest, ALeaderKeepsOneCopyOfWhatTheOthersCannotStore) {
  StartCluster(3);
  ASSERT_TRUE(RunUntil([&] {
    return std::all_of(nodes_.begin(), nodes_.end(), [](const auto& node) {
      return node->member()->addresses().all().size() == 3;
    });
  }));
  TestNode* const leader = Leader();
  for (const auto& node : nodes_) {
    if (node.get() != leader) node->disk()->SetCapacity(0);
  }
  const RequestId write = leader->Write(Large());
  Round();
  const raft::Index last = leader->member()->replica()->node()->last_index();
  for (int round = 0; round < 80; ++round) Round();
  ASSERT_FALSE(leader->done.contains(write));
  EXPECT_EQ(leader->member()->replica()->node()->last_index(), last);
}

TEST_F(MemberTest, ALeaderTakesOnlySoMuchThatIsNotCommitted) {
  StartCluster(1);
  Member* const leader = nodes_[0]->member();
  Puppet other(NodeId(2), NewEndpoint());
  other.transport().SetAddresses(NodeId(1), {nodes_[0]->options().own_address()});
  ASSERT_TRUE(RunUntil([&] {
    other.Round();
    return other.transport().IsConnected(NodeId(1));
  }));
  raft::Message proposal;
  proposal.type = raft::MessageType::kProp;
  proposal.to = NodeId(1);
  proposal.entries.resize(1);
  proposal.entries[0].data = raft::Bytes("99 1 x");
  // How many entries the leader takes; it gets no chance to commit them.
  const auto offer = [&] {
    const raft::Index before = leader->replica()->node()->last_index();
    other.Send(proposal);
    for (int round = 0; round < 20; ++round) {
      other.Round();
      PollSet polled;
      leader->Watch(&polled);
      EXPECT_TRUE(polled.Wait(1).ok());
      leader->Handle(polled);
    }
    return leader->replica()->node()->last_index() - before;
  };
  EXPECT_EQ(offer(), 1u);
  // All of them share their memory.
  const std::vector<raft::Bytes> large(16, raft::Bytes(std::string(32 << 20, 'x')));
  ASSERT_TRUE(leader->replica()->ProposeBatch(large).ok());
  EXPECT_EQ(offer(), 0u);
}

// The test is the leader, and decides when a write takes effect.
TEST_F(MemberTest, AFollowerProposesAgainOnlyWhatGetsNowhere) {
  Options options;
  options.data = "data";
  options.id = NodeId(2);
  options.peers = {{NodeId(1), NewEndpoint()}, {NodeId(2), NewEndpoint()}};
  Puppet leader(NodeId(1), options.peers[NodeId(1)]);
  nodes_.push_back(std::make_unique<TestNode>(options));
  TestNode* const follower = nodes_[0].get();
  follower->Start();
  raft::Message heartbeat;
  heartbeat.type = raft::MessageType::kHeartbeat;
  heartbeat.to = NodeId(2);
  heartbeat.term = raft::Term(5);
  // Lets a tick pass, and returns the proposals of writes so far.
  const auto proposals = [&] {
    leader.Send(heartbeat);
    leader.Round();
    Round();
    leader.Round();
    std::vector<raft::Message> found;
    std::copy_if(leader.received.begin(), leader.received.end(), std::back_inserter(found),
                 [](const raft::Message& message) {
                   return message.type == raft::MessageType::kProp &&
                          message.entries[0].type == raft::EntryType::kNormal;
                 });
    return found;
  };
  ASSERT_TRUE(RunUntil([&] {
    proposals();
    return follower->member()->leader() == NodeId(1);
  }));
  const RequestId first = follower->Write("first");
  follower->Write("second");
  ASSERT_TRUE(RunUntil([&] { return !proposals().empty(); }));
  for (int ticks = 0; ticks < 10; ++ticks) proposals();

  raft::Message append = heartbeat;
  append.type = raft::MessageType::kApp;
  append.log_term = raft::Term(1);
  append.index = raft::Index(1);
  append.commit = raft::Index(2);
  append.entries = {proposals()[0].entries[0]};
  append.entries[0].term = append.term;
  append.entries[0].index = append.commit;
  leader.Send(append);
  ASSERT_TRUE(RunUntil([&] {
    proposals();
    return follower->done.contains(first);
  }));
  for (int ticks = 0; ticks < 12; ++ticks) EXPECT_EQ(proposals().size(), 1u);
  ASSERT_TRUE(RunUntil([&] { return proposals().size() == 2; }));
  EXPECT_EQ(proposals()[1].entries.size(), 1u);
}

TEST_F(MemberTest, LargeAppendsDelayTheRetryOfALostWriteButDoNotPreventIt) {
  Options options;
  options.data = "data";
  options.id = NodeId(2);
  options.peers = {{NodeId(1), NewEndpoint()}, {NodeId(2), NewEndpoint()}};
  Puppet leader(NodeId(1), options.peers[NodeId(1)]);
  nodes_.push_back(std::make_unique<TestNode>(options));
  TestNode* const follower = nodes_[0].get();
  follower->Start();
  // It takes more than one read from the socket, so the follower sees it incomplete in each tick.
  raft::Message append;
  append.type = raft::MessageType::kApp;
  append.to = NodeId(2);
  append.term = raft::Term(5);
  append.entries.resize(1);
  append.entries[0].term = raft::Term(1);
  append.entries[0].index = raft::Index(1);
  append.entries[0].data = raft::Bytes(std::string(100'000, 'x'));
  // Sends the append, and counts the proposals of writes so far.
  const auto proposals = [&] {
    leader.Send(append);
    leader.Round();
    return std::count_if(leader.received.begin(), leader.received.end(), [](const auto& message) {
      return message.type == raft::MessageType::kProp &&
             message.entries[0].type == raft::EntryType::kNormal;
    });
  };
  ASSERT_TRUE(
      RunUntil([&] { return proposals() == 0 && follower->member()->leader() == NodeId(1); }));
  const RequestId write = follower->Write("lost");
  ASSERT_TRUE(RunUntil([&] { return proposals() == 1; }));
  for (uint64_t ticks = 0; ticks < 3 * options.election_ticks; ++ticks) {
    Round();
    ASSERT_EQ(proposals(), 1);
  }
  ASSERT_TRUE(RunUntil([&] { return proposals() == 2 || follower->failed.contains(write); }));
  EXPECT_FALSE(follower->failed.contains(write));
}

TEST_F(MemberTest, RequestsFailWithoutAMajority) {
  StartCluster(3);
  TestNode* const alone = Follower();
  for (const auto& node : nodes_) {
    if (node.get() != alone) node->Kill();
  }
  ASSERT_TRUE(RunUntil([&] { return alone->member()->leader() == raft::kNoNode; }));
  const RequestId write = alone->Write("x");
  const RequestId read = alone->Read();
  ASSERT_TRUE(RunUntil([&] { return alone->failed.size() == 2; }));
  // It was never given to anybody.
  EXPECT_EQ(alone->failed[write], Failure::kNotDone);
  EXPECT_EQ(alone->failed[read], Failure::kNotDone);
}

// A process that was stopped finds the answers of the others when it goes on.
TEST_F(MemberTest, APauseOfTheNodeItselfFailsNothing) {
  StartCluster(3);
  TestNode* const leader = Leader();
  const RequestId write = leader->Write("a");
  // It is sent, and the others store it.
  Round();
  ASSERT_FALSE(leader->done.contains(write));
  for (int round = 0; round < 20; ++round) {
    for (const auto& node : nodes_) {
      if (node.get() != leader) Run(node.get(), 0);
    }
  }
  Run(leader, 1'000'000);
  EXPECT_TRUE(leader->done.contains(write));
  EXPECT_FALSE(leader->failed.contains(write));
}

// As when the disk or the processors that they share are busy.
TEST_F(MemberTest, PausesOfAllNodesDeposeNoLeader) {
  StartCluster(3);
  TestNode* const leader = Leader();
  for (int round = 0; round < 50; ++round) {
    // The first pause ends what the leader had heard, and the second would find no quorum.
    for (const auto& node : nodes_) {
      Run(node.get(), 1'000'000);
      Run(node.get(), 1'000'000);
    }
    ASSERT_EQ(Leader(), leader) << round;
    Write(leader, "a");
  }
}

TEST_F(MemberTest, AFullDiskRefusesWritesAndRecovers) {
  StartCluster(1);
  TestNode* const node = nodes_[0].get();
  Write(node, "before");
  node->disk()->SetCapacity(0);
  const RequestId fills = node->Write(Large());
  ASSERT_TRUE(RunUntil([&] { return node->member()->replica()->disk_full(); }));
  const RequestId refused = node->Write("refused");
  ASSERT_TRUE(RunUntil([&] { return node->failed.contains(refused); }));
  EXPECT_EQ(node->failed[refused], Failure::kDiskFull);
  EXPECT_FALSE(node->failed.contains(fills));
  node->disk()->SetCapacity(1 << 30);
  ASSERT_TRUE(RunUntil([&] { return node->done.contains(fills); }));
  Write(node, "after");
  EXPECT_EQ(node->state, (std::vector<std::string>{"before", Large(), "after"}));
}

// A snapshot of what it has would hide for ever what it lacks.
TEST_F(MemberTest, ANodeThatIsTooOldForAnEntryMakesNoSnapshot) {
  StartCluster(1, /*snapshot_bytes=*/100);
  TestNode* const node = nodes_[0].get();
  Write(node, "before");
  node->unknown = "new";
  const std::string large(1000, 'x');
  node->Write("new");
  node->Write(large);
  ASSERT_TRUE(RunUntil([&] { return !node->status.ok(); }));
  EXPECT_EQ(node->status.message(), "upgrade this node");
  node->Kill();
  node->unknown.reset();
  node->status = Status::Ok();
  node->Start();
  ASSERT_TRUE(RunUntil([&] { return node->state.size() == 3; }));
  EXPECT_EQ(node->state, (std::vector<std::string>{"before", "new", large}));
}

TEST_F(MemberTest, ANodeThatIsTooOldForAnEntryDoesNothingMore) {
  StartCluster(1);
  RunQuietly();
  TestNode* const node = nodes_[0].get();
  node->unknown = "new";
  node->Write("new");
  const RequestId read = node->Read();
  Run(node, 1);
  EXPECT_EQ(node->status.message(), "upgrade this node");
  EXPECT_FALSE(node->done.contains(read));
  const uint64_t operations = node->disk()->operations();
  for (int round = 0; round < 5; ++round) Run(node, 1);
  EXPECT_EQ(node->disk()->operations(), operations);
}

// Node 2, whose leader is a puppet.
class FollowerTest : public MemberTest {
 protected:
  void SetUp() override {
    Options options;
    options.data = "data";
    options.id = NodeId(2);
    options.peers = {{NodeId(1), NewEndpoint()}, {NodeId(2), NewEndpoint()}};
    leader_ = std::make_unique<Puppet>(NodeId(1), options.peers[NodeId(1)]);
    follower_ = nodes_.emplace_back(std::make_unique<TestNode>(options)).get();
    follower_->Start();
    message_.type = raft::MessageType::kHeartbeat;
    message_.to = NodeId(2);
    message_.term = raft::Term(5);
    ASSERT_TRUE(SendUntil([&] { return follower_->member()->leader() == NodeId(1); }));
  }
  bool SendUntil(const std::function<bool()>& condition) {
    return RunUntil([&] {
      leader_->Send(message_);
      leader_->Round();
      return condition();
    });
  }

  std::unique_ptr<Puppet> leader_;
  TestNode* follower_ = nullptr;
  raft::Message message_;
};

TEST_F(FollowerTest, StopsIfItHasLostEntriesThatItAcknowledged) {
  message_.commit = raft::Index(9);
  ASSERT_TRUE(SendUntil([&] { return !follower_->status.ok(); }));
  EXPECT_EQ(follower_->status.code(), raft::StatusCode::kCorruption);
}

TEST_F(FollowerTest, DoesNotDenyAWriteThatMayBeInASnapshot) {
  const RequestId first = follower_->Write("first");
  const RequestId second = follower_->Write("second");
  raft::Bytes data;
  ASSERT_TRUE(SendUntil([&] {
    for (const raft::Message& each : leader_->received) {
      if (each.entries.size() == 2) data = each.entries[1].data;
    }
    return !data.empty();
  }));
  raft::Message piece = message_;
  piece.type = raft::MessageType::kSnap;
  piece.snapshot = std::make_shared<raft::Snapshot>(
      raft::Snapshot{raft::Index(9), piece.term, {{NodeId(1), NodeId(2)}, {}, {}, {}, false}, {}});
  leader_->Send(piece);
  message_.type = raft::MessageType::kApp;
  message_.log_term = piece.term;
  message_.index = raft::Index(9);
  message_.commit = raft::Index(10);
  message_.entries = {{piece.term, message_.commit, raft::EntryType::kNormal, data}};
  ASSERT_TRUE(SendUntil([&] { return follower_->done.contains(second); }));
  EXPECT_EQ(follower_->failed.at(first), Failure::kUnknown);
}

TEST_F(MemberTest, ANodeJoinsBySnapshotAndGetsAVote) {
  StartCluster(3, 100);
  for (int i = 0; i < 50; ++i) Write(nodes_[0].get(), std::to_string(i));
  TestNode* const joining = StartJoining(4, *Follower());
  ASSERT_TRUE(RunUntil([&] {
    return joining->member()->membership().voters.incoming.Contains(NodeId(4)) &&
           joining->state.size() == 50;
  }));
  // Everybody knows where it is.
  const MemberAddress* const address = nodes_[0]->member()->addresses().Find(NodeId(4));
  ASSERT_NE(address, nullptr);
  EXPECT_EQ(address->peer, joining->options().address);
  Write(joining, "by the new one");
}

TEST_F(MemberTest, ANodeGetsAVoteUnderLoad) {
  StartCluster(1);
  TestNode* const leader = nodes_[0].get();
  StartJoining(2, *leader);
  uint64_t written = 0;
  ASSERT_TRUE(RunUntil([&] {
    // As those of another node's clients.
    std::vector<raft::Bytes> writes;
    for (int i = 0; i < 200; ++i) writes.emplace_back(raft::Cat("99 ", ++written, " x"));
    EXPECT_TRUE(leader->member()->replica()->ProposeBatch(writes).ok());
    return leader->member()->membership().voters.incoming.Contains(NodeId(2));
  }));
}

// The others would count on it, and a cluster of one node would be at its end.
TEST_F(MemberTest, ANodeThatHasNothingOfTheLogGetsNoVote) {
  StartCluster(1);
  const Endpoint place = NewEndpoint();
  Puppet silent(NodeId(2), place);
  silent.transport().SetAddresses(NodeId(1), {nodes_[0]->options().own_address()});
  const std::string line = MemberAddress{NodeId(2), place, {}, {}}.ToLine();
  for (int round = 0; round < 100; ++round) {
    silent.transport().SendJoin(NodeId(1), line);
    silent.Round();
    Round();
  }
  EXPECT_TRUE(nodes_[0]->member()->membership().learners.Contains(NodeId(2)));
}

TEST_F(MemberTest, ALearnerStaysOneUntilItIsPromoted) {
  StartCluster(1);
  TestNode* const joining = StartJoining(2, *nodes_[0], /*learner=*/true);
  ASSERT_TRUE(RunUntil([&] { return joining->member()->leader() == NodeId(1); }));
  for (int round = 0; round < 100; ++round) Round();
  EXPECT_TRUE(joining->member()->membership().learners.Contains(NodeId(2)));
  RequestId promoted = 0;
  ASSERT_TRUE(joining->Change(raft::MembershipChangeType::kAddVoter, NodeId(2), &promoted).ok());
  ASSERT_TRUE(RunUntil([&] { return joining->done.contains(promoted); }));
  EXPECT_TRUE(joining->member()->membership().voters.incoming.Contains(NodeId(2)));
}

// It may have asked for admission itself, and be done before whoever adds it hears of that.
TEST_F(MemberTest, AddingAMemberTakesNoVote) {
  StartCluster(3);
  TestNode* const leader = Leader();
  const NodeId voter = Follower()->options().id;
  RequestId added = 0;
  ASSERT_TRUE(leader->Change(raft::MembershipChangeType::kAddLearner, voter, &added).ok());
  ASSERT_TRUE(RunUntil([&] { return leader->done.contains(added); }));
  EXPECT_TRUE(leader->member()->membership().voters.incoming.Contains(voter));
}

TEST_F(MemberTest, ANodeThatMovedIsFound) {
  StartCluster(3);
  TestNode* const moving = Follower();
  moving->Kill();
  moving->Move(NewEndpoint());
  moving->Start();
  ASSERT_TRUE(RunUntil([&] {
    return std::all_of(nodes_.begin(), nodes_.end(), [&](const auto& node) {
      const MemberAddress* const known = node->member()->addresses().Find(moving->options().id);
      return known != nullptr && known->peer == moving->options().address;
    });
  }));
  // Also by those that have heard of it from their disks alone.
  TestNode* const other = Follower() == moving ? Leader() : Follower();
  other->Kill();
  other->Start();
  ASSERT_TRUE(
      RunUntil([&] { return other->member()->transport().IsConnected(moving->options().id); }));
}

TEST_F(MemberTest, ARemovedNodeDoesNotComeBack) {
  StartCluster(3);
  TestNode* const removed = Follower();
  const NodeId id = removed->options().id;
  TestNode* const leader = Leader();
  RequestId request = 0;
  ASSERT_TRUE(leader->Change(raft::MembershipChangeType::kRemove, id, &request).ok());
  ASSERT_TRUE(RunUntil([&] { return leader->done.contains(request); }));
  EXPECT_EQ(leader->member()->addresses().Find(id), nullptr);
  const Status status = leader->Change(raft::MembershipChangeType::kAddVoter, id, &request);
  EXPECT_NE(status.message().find("was removed"), std::string::npos) << status.message();
  removed->Kill();
  StartJoining(id.value(), *leader);
  EXPECT_TRUE(RunUntil([&] { return leader->log().find("but was removed") != std::string::npos; }));
}

TEST_F(MemberTest, WhatIsLeftOfANodeJoinsAsANewOne) {
  StartCluster(1);
  TestNode* const leader = nodes_[0].get();
  TestNode* const damaged = StartJoining(2, *leader, /*learner=*/true);
  Write(leader, "kept");
  ASSERT_TRUE(RunUntil([&] { return damaged->state == leader->state; }));
  damaged->Kill();
  RequestId removed = 0;
  ASSERT_TRUE(leader->Change(raft::MembershipChangeType::kRemove, NodeId(2), &removed).ok());
  ASSERT_TRUE(RunUntil([&] { return leader->done.contains(removed); }));
  // The files tell of a cluster without the new node, and of an address where nobody is any more.
  leader->Kill();
  leader->Move(NewEndpoint());
  leader->Start();
  Options options = OptionsToJoin(3, *leader);
  options.data = "repaired";
  raft::Salvaged salvaged;
  ASSERT_TRUE(raft::Salvage(damaged->disk(), "data", options.data, options.id, &salvaged).ok());
  ASSERT_GT(salvaged.snapshot, raft::Index());
  nodes_.push_back(std::make_unique<TestNode>(options, damaged->disk()->AfterPowerLoss({})));
  TestNode* const repaired = nodes_.back().get();
  repaired->Start();
  ASSERT_TRUE(RunUntil(
      [&] { return repaired->member()->membership().voters.incoming.Contains(options.id); }));
  Write(repaired, "by the new one");
  EXPECT_EQ(repaired->state, (std::vector<std::string>{"kept", "by the new one"}));
}

TEST_F(MemberTest, ARemovedNodeHearsOfIt) {
  StartCluster(3);
  RunQuietly();
  // Of two that are equal the leader asks this one first.
  TestNode* const removed = nodes_[nodes_.back().get() == Leader() ? 1 : 2].get();
  RequestId request = 0;
  ASSERT_TRUE(
      Leader()->Change(raft::MembershipChangeType::kRemove, removed->options().id, &request).ok());
  ASSERT_TRUE(
      RunUntil([&] { return removed->log().find("can be switched off") != std::string::npos; }));
}

// The one that is left needs no vote of it.
TEST_F(MemberTest, ALeaderThatWasRemovedCanBeSwitchedOff) {
  StartCluster(2);
  RunQuietly();
  TestNode* const leader = Leader();
  TestNode* const other = Follower();
  RequestId removed = 0;
  ASSERT_TRUE(
      leader->Change(raft::MembershipChangeType::kRemove, leader->options().id, &removed).ok());
  ASSERT_TRUE(RunUntil([&] { return leader->done.contains(removed); }));
  leader->Kill();
  Write(other, "alone");
}

TEST_F(MemberTest, LeadershipIsHandedOver) {
  StartCluster(3);
  TestNode* const leader = Leader();
  leader->member()->HandOver();
  ASSERT_TRUE(RunUntil([&] { return Leader() != nullptr && Leader() != leader; }));
}

TEST_F(MemberTest, LeadershipIsNotHandedToWhoIsGone) {
  StartCluster(3);
  TestNode* const leader = Leader();
  TestNode* const gone = Follower();
  const NodeId id = gone->options().id;
  gone->Kill();
  ASSERT_TRUE(RunUntil([&] { return !leader->member()->transport().IsConnected(id); }));
  const redis::Arguments command = {"RAFT.TRANSFER", std::to_string(id.value())};
  const std::string reply =
      Administer(command, redis::Protocol::kResp2, 1, [] { return Facts(); }, leader->member());
  EXPECT_EQ(reply, "");
  for (int round = 0; round < 20; ++round) {
    Round();
    ASSERT_EQ(leader->member()->replica()->node()->transferee(), raft::kNoNode);
  }
}

}  // namespace
}  // namespace raftd
