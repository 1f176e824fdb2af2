#include "raft-wasm/node/backups.h"

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "raft-storage/numbered_file.h"
#include "raft-storage/testing/text_member.h"

namespace raftd {
namespace {

// A group of one, whose state is the text of all entries.
class OpenBackups : public testing::Test {
 protected:
  OpenBackups() {
    while (member_.node().leader() == raft::kNoNode) Work();
  }

  static raft::ConfState Alone() {
    raft::ConfState members;
    members.voters = {raft::NodeId(1)};
    return members;
  }
  raft::Replica* replica() { return member_.replica(); }
  void Work() {
    replica()->Tick();
    EXPECT_TRUE(replica()->Work().ok());
  }
  void Write(const std::string& text) {
    ASSERT_TRUE(replica()->Propose(raft::Bytes(text)).ok());
    Work();
  }
  void Open(uint64_t id) { ASSERT_TRUE(backups_.Open(id, 0, *replica()).ok()); }
  raft::StatusCode ReadPart(uint64_t id) {
    const raft::Status status = backups_.Read(id, replica(), &part_);
    if (status.ok()) files_[id] += part_.value_or("");
    Work();
    return status.code();
  }
  // Reads to the end, and returns the state in the file.
  std::string Finish(uint64_t id) {
    while (ReadPart(id) == raft::StatusCode::kOk && part_.has_value()) continue;
    raft::SimulatedDisk disk;
    std::unique_ptr<backup::Reader> reader;
    raft::Status status = raft::WriteFileAtomically(&disk, "d", "f", files_[id], nullptr);
    if (status.ok()) status = backup::Reader::Open(&disk, "d/f", &reader);
    if (!status.ok()) return status.message();
    std::string state;
    for (std::string chunk; reader->Read(&chunk).ok() && !chunk.empty();) state += chunk;
    return state.substr(std::min(state.find_first_not_of(' '), state.size()));
  }

  std::deque<raft::Message> network_;
  raft::Member member_{raft::NodeId(1), Alone(), &network_};
  Backups backups_;
  std::optional<std::string> part_;
  std::map<uint64_t, std::string> files_;
};

TEST_F(OpenBackups, DoNotTakeASnapshotThatBeganBeforeThem) {
  member_.SaveInParts();
  const std::string first(50'000, 'a');
  Write(first);
  replica()->RequestSnapshot();
  while (!replica()->is_saving()) Work();
  Write("b");
  ASSERT_TRUE(replica()->is_saving());
  Open(1);
  // Each of the two snapshots takes more reads than a node that cannot write one is given.
  EXPECT_EQ(Finish(1), first + "b");
}

TEST_F(OpenBackups, SurviveNewerSnapshotsAndEachOther) {
  const std::string first(1'200'000, 'a');
  Write(first);
  Open(1);
  while (files_[1].empty()) ASSERT_EQ(ReadPart(1), raft::StatusCode::kOk);
  EXPECT_LT(files_[1].size(), first.size() / 2);
  for (uint64_t id = 2; id <= 4; ++id) {
    Write("b");
    Open(id);
    EXPECT_TRUE(Finish(id) == first + std::string(id - 1, 'b'));
  }
  EXPECT_TRUE(Finish(1) == first);
  EXPECT_EQ(ReadPart(1), raft::StatusCode::kNotFound);
}

TEST_F(OpenBackups, AreClosedWhenAbandoned) {
  Write(std::string(1'200'000, 'a'));
  for (uint64_t id = 1; id <= Backups::kMaxOpen; ++id) Open(id);
  EXPECT_EQ(backups_.Open(100, 0, *replica()).code(), raft::StatusCode::kInUse);
  Backups::Clock::time_point now;
  // The node's own stall does not count.
  backups_.Tick(now += std::chrono::hours(1));
  EXPECT_EQ(ReadPart(1), raft::StatusCode::kOk);
  for (auto left = Backups::kIdleTimeout.count(); left > 0; --left) {
    backups_.Tick(now += std::chrono::seconds(1));
  }
  EXPECT_EQ(ReadPart(1), raft::StatusCode::kOk);
  EXPECT_EQ(ReadPart(2), raft::StatusCode::kNotFound);
  Open(100);
}

TEST_F(OpenBackups, FailOnAFullDisk) {
  Write("a");
  member_.disk()->SetCapacity(0);
  Open(1);
  raft::StatusCode code = raft::StatusCode::kOk;
  for (int i = 0; i < 1000 && code == raft::StatusCode::kOk; ++i) code = ReadPart(1);
  EXPECT_EQ(code, raft::StatusCode::kNoSpace);
}

TEST_F(OpenBackups, FailAtADamagedSnapshot) {
  Write("text");
  Open(1);
  ASSERT_EQ(Finish(1), "text");
  const std::string path =
      "d/" + raft::NumberedName("snapshot-", replica()->snapshot_index().value());
  std::string content = member_.disk()->Content(path);
  content[content.find("text")] = 'n';
  member_.disk()->SetContent(path, content);
  Open(2);
  EXPECT_EQ(ReadPart(2), raft::StatusCode::kCorruption);
}

}  // namespace
}  // namespace raftd
