#include "raft-wasm/backup/restore.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "raft-core/seeded_random.h"
#include "raft-core/text.h"
#include "raft-storage/durable_storage.h"
#include "raft-storage/numbered_file.h"
#include "raft-storage/testing/simulated_disk.h"
#include "raft-wasm/backup/backup_file.h"
#include "raft-wasm/redis/database.h"

namespace raftd::backup {
namespace {

using raft::Cat;
using raft::Index;
using raft::NodeId;
using raft::Term;

class Transcript final : public raft::Logger {
 public:
  bool Enabled(raft::LogLevel) const override { return true; }
  void Write(raft::LogLevel, std::string_view line) override { text += Cat(line, "\n"); }
  std::string text;
};

testing::AssertionResult Says(const std::string& text, std::string_view part) {
  if (text.find(part) != std::string::npos) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "'" << text << "' lacks '" << part << "'";
}

// The disk has the directory "old" of a node, and "in/file", a backup of its latest snapshot. The
// entries append letters to one key: the snapshots have "ab" and "abcd", and the log goes on with
// "e", which is committed, and "f", which has replaced another entry and is not known to be.
class Restoring : public testing::Test {
 protected:
  static constexpr uint64_t kNewestSnapshot = 6;
  static constexpr uint64_t kLastEntry = 8;

  Restoring() {
    raft::LogOptions log;
    log.segment_size = 200;
    log.prepared_bytes = 0;
    std::unique_ptr<raft::DurableStorage> old;
    Check(raft::DurableStorage::Open(disk_.get(), "old", {ClusterNumber("raftd"), NodeId(3)}, log,
                                     &old));
    raft::ConfState members;
    members.voters = {NodeId(1), NodeId(2), NodeId(3)};
    Check(old->Save(raft::HardState{Term(1), {}, Index(1)}, {},
                    std::make_shared<raft::Snapshot>(Index(1), Term(1), members, raft::Bytes())));
    redis::Database database(0);
    database.set_node_data("removed 4\n1 peer=old:7000\n");
    const auto commit = [&](const raft::Entry& entry) {
      Check(old->Save(raft::HardState{Term(1), {}, entry.index}, {entry}, nullptr));
      redis::Applied applied;
      Check(database.Apply(entry.index, entry.data.view(), &applied));
      if (entry.index != Index(4) && entry.index != Index(kNewestSnapshot)) return;
      std::unique_ptr<raft::SnapshotWriter> writer;
      Check(old->StartSnapshot({{entry.term, entry.index}, members}, &writer));
      Check(database.Save(writer.get()));
      Check(old->FinishSnapshot(std::move(writer)));
    };
    commit({Term(1), Index(2), raft::EntryType::kNormal,
            raft::Bytes(redis::EncodeMemoryLimits({{1, 1 << 30}, {2, 1 << 20}, {3, 1 << 20}}))});
    for (uint64_t i = 0; i < 5; ++i) commit(Append(1, 3 + i, std::string(1, "abcde"[i])));
    Check(old->Save(std::nullopt, {Append(1, kLastEntry, "X"), Append(1, 9, "Y")}, nullptr));
    Check(old->Save(raft::HardState{Term(2), {}, Index(7)}, {Append(2, kLastEntry, "f")}, nullptr));

    std::unique_ptr<raft::SnapshotReader> reader;
    Check(old->OpenSnapshot(&reader));
    Check(raft::ReadWholeState(reader.get(), &state_));
    WriteBackup("file", state_);
  }

  static void Check(const raft::Status& status) { ASSERT_TRUE(status.ok()) << status.message(); }

  static std::string Command(uint64_t ticket, const redis::Arguments& words) {
    redis::RequestHeader header;
    header.origin = 1;
    header.ticket = ticket;
    std::string data;
    redis::EncodeHeader(header, &data);
    redis::EncodeCommand(words, &data);
    return data;
  }
  static raft::Entry Append(uint64_t term, uint64_t index, const std::string& text) {
    return {Term(term), Index(index), raft::EntryType::kNormal,
            raft::Bytes(Command(index, {"APPEND", "key", text}))};
  }

  void WriteBackup(const std::string& name, const std::string& state) {
    std::string bytes;
    Encoder encoder;
    encoder.Begin({{Term(1), Index(kNewestSnapshot)}, 86'400'000}, &bytes);
    encoder.Add(state, &bytes);
    encoder.End(&bytes);
    Check(raft::WriteFileAtomically(disk_.get(), "in", name, bytes, nullptr));
  }
  // The same position, with other data.
  void WriteOtherBackup(const std::string& name) {
    std::string state = state_;
    WriteBackup(name, state.replace(state.find("abcd"), 4, "wxyz"));
  }
  void Damage(const std::string& path, std::string_view at) {
    std::string content = disk_->Content(path);
    content.at(content.rfind(at)) ^= 1;
    disk_->SetContent(path, content);
  }
  std::map<std::string, std::string> Files(const std::string& directory) {
    std::vector<std::string> names;
    Check(disk_->List(directory, &names));
    std::map<std::string, std::string> files;
    for (const std::string& name : names) files[name] = disk_->Content(Cat(directory, "/", name));
    return files;
  }

  static Options Node(const std::string& restore, const std::string& data = "new",
                      uint64_t id = 1) {
    Options options;
    options.id = NodeId(id);
    options.peers = {{NodeId(1), {"a", 1}}, {NodeId(5), {"b", 1}}};
    options.data = data;
    options.restore = restore;
    return options;
  }
  // The sentence with which the node is refused; empty if it may start.
  std::string Prepare(Options options) {
    options_ = std::move(options);
    said_.text.clear();
    return PrepareNode(disk_.get(), &random_, &said_, &options_).message();
  }
  std::string NameOf(Options options) {
    EXPECT_EQ(Prepare(std::move(options)), "");
    return options_.cluster;
  }
  // Opens the files as the node that was prepared last would.
  std::unique_ptr<raft::DurableStorage> Start() {
    std::unique_ptr<raft::DurableStorage> storage;
    Check(raft::DurableStorage::Open(disk_.get(), options_.data,
                                     {ClusterNumber(options_.cluster), options_.id}, {}, &storage));
    return storage;
  }
  // The key's value on that node. Nothing of the old members may be left.
  std::string Value() {
    const std::unique_ptr<raft::DurableStorage> storage = Start();
    std::unique_ptr<raft::SnapshotReader> reader;
    if (storage == nullptr || !storage->OpenSnapshot(&reader).ok()) return "no snapshot";
    redis::Database database(0);
    Check(database.Restore(reader.get()));
    EXPECT_EQ(database.node_data(), "");
    EXPECT_TRUE(database.memory_limits().empty());
    EXPECT_EQ(reader->info().membership.voters, (std::vector{NodeId(1), NodeId(5)}));
    const std::string reply = database.Read(0, Command(1, {"GET", "key"})).reply;
    const size_t start = reply.find('\n') + 1;
    return reply.substr(start, reply.size() - start - 2);
  }

  std::unique_ptr<raft::SimulatedDisk> disk_ = std::make_unique<raft::SimulatedDisk>();
  raft::SeededRandom random_{1};
  Transcript said_;
  Options options_;
  std::string state_;
};

TEST_F(Restoring, AFileGivesItsDataAndSaysWhatMayBeMissing) {
  const auto source = Files("in");
  ASSERT_EQ(Prepare(Node("in/file")), "");
  EXPECT_TRUE(Says(said_.text, "began at 1970-01-02 00:00:00 UTC and ends at entry 6;"));
  EXPECT_TRUE(Says(said_.text, "restored 1 key from in/file"));
  EXPECT_TRUE(Says(said_.text, "--cluster " + options_.cluster + "\n"));
  EXPECT_EQ(Value(), "abcd");
  EXPECT_EQ(Start()->LastIndex(), Index(kNewestSnapshot + kIndexGap));
  EXPECT_EQ(Files("in"), source);
}

TEST_F(Restoring, ADirectoryGivesAlsoTheEntriesThatAreNotKnownToBeCommitted) {
  Check(disk_->Remove("old/lock"));
  const auto source = Files("old");
  ASSERT_EQ(Prepare(Node("old")), "");
  EXPECT_TRUE(Says(said_.text, "the log of node 3 ends at entry 8;"));
  EXPECT_TRUE(Says(said_.text, "the entries after 7 are not known to be committed"));
  EXPECT_EQ(Value(), "abcdef");
  EXPECT_EQ(Start()->LastIndex(), Index(kLastEntry + kIndexGap));
  EXPECT_EQ(Files("old"), source);
}

TEST_F(Restoring, ADirectoryMayHaveATornTailAndADamagedSnapshot) {
  Damage("old/" + raft::NumberedName("snapshot-", kNewestSnapshot), "abcd");
  const auto [name, content] = *std::prev(Files("old").lower_bound("m"));
  disk_->SetContent("old/" + name, content + "torn");
  const auto source = Files("old");
  ASSERT_EQ(Prepare(Node("old")), "");
  EXPECT_TRUE(Says(said_.text, "the snapshot of entry 6 is damaged"));
  EXPECT_TRUE(Says(said_.text, "an incomplete write of 4 bytes"));
  EXPECT_EQ(Value(), "abcdef");
  EXPECT_EQ(Files("old"), source);
}

TEST_F(Restoring, ADirectoryRefusesTheCommandsThatTheOldNodesRefused) {
  options_ = Node("", "old", 3);
  raft::MembershipChange removal;
  removal.steps = {{raft::MembershipChangeType::kRemove, NodeId(1)}};
  // Only node 1 has room for the values, and it is removed before the second.
  const std::string refused(1000, 'Z');
  const std::string accepted(1000, 'g');
  Check(Start()->Save(
      std::nullopt,
      {{Term(2), Index(9), raft::EntryType::kNormal,
        raft::Bytes(redis::EncodeMemoryLimits({{1, 0}, {2, 1}, {3, 1}}))},
       Append(2, 10, accepted),
       {Term(2), Index(11), raft::EntryType::kMembershipChange, raft::EncodeChange(removal)},
       Append(2, 12, refused)},
      nullptr));
  ASSERT_EQ(Prepare(Node("old")), "");
  EXPECT_EQ(Value(), "abcdef" + accepted);
}

TEST_F(Restoring, KeepsDataAboveTheMemoryLimitAndSaysSo) {
  Options small = Node("in/file");
  small.max_memory = 1;
  ASSERT_EQ(Prepare(small), "");
  EXPECT_TRUE(Says(said_.text, "more than --max-memory"));
  EXPECT_EQ(Value(), "abcd");
  for (const uint64_t enough : {0U, 1U << 20}) {
    Options large = Node("in/file", Cat("large", enough));
    large.max_memory = enough;
    ASSERT_EQ(Prepare(large), "");
    EXPECT_FALSE(Says(said_.text, "--max-memory"));
  }
}

TEST_F(Restoring, RefusesADamagedSourceBeforeItCreatesAnything) {
  Damage("in/file", "abcd");
  for (const auto& [name, content] : Files("old")) {
    if (content.find("key\1e") != std::string::npos) Damage("old/" + name, "key\1e");
  }
  const uint64_t operations = disk_->operations();
  EXPECT_TRUE(Says(Prepare(Node("in/file")), "in/file is damaged"));
  EXPECT_TRUE(Says(Prepare(Node("old")), "raftlog repair"));
  EXPECT_TRUE(Says(Prepare(Node("in")), "in holds no data of a node"));
  EXPECT_TRUE(Says(Prepare(Node("missing")), "missing does not exist"));
  EXPECT_EQ(disk_->operations(), operations);
}

TEST_F(Restoring, NeverOverwritesData) {
  const uint64_t operations = disk_->operations();
  EXPECT_TRUE(Says(Prepare(Node("in/file", "old", 3)), "old is not empty"));
  EXPECT_TRUE(Says(Prepare(Node("old", "old", 3)), "old is not empty"));
  EXPECT_TRUE(Says(Prepare(Node("old", "in")), "in is not empty"));
  // Nor does a directory that cannot be read count as empty.
  for (uint64_t read = 0; read < 2; ++read) {
    disk_->FailReadAt(disk_->reads() + read);
    EXPECT_NE(Prepare(Node("in/file", "old", 3)), "");
  }
  EXPECT_EQ(disk_->operations(), operations);
  // An older release ignores the marker of an unfinished restore, and may have run since.
  Check(raft::WriteFileAtomically(disk_.get(), "old", "restoring", "", nullptr));
  EXPECT_TRUE(Says(Prepare(Node("in/file", "old", 3)), "old is not empty"));
}

TEST_F(Restoring, ARestartKeepsTheNameAndTheNewWrites) {
  const std::string name = NameOf(Node("in/file"));
  const uint64_t next = kNewestSnapshot + kIndexGap + 1;
  Check(Start()->Save(raft::HardState{Term(2), {}, {}}, {Append(2, next, "new")}, nullptr));
  const auto files = Files("new");
  EXPECT_EQ(NameOf(Node("")), name);
  EXPECT_EQ(said_.text, "");
  Options named = Node("");
  named.cluster = name;
  EXPECT_EQ(NameOf(named), name);
  EXPECT_EQ(NameOf(Node("in/file")), name);
  EXPECT_TRUE(Says(said_.text, "nothing is restored"));

  WriteOtherBackup("file");
  EXPECT_TRUE(Says(Prepare(Node("in/file")), "was restored from another source"));
  EXPECT_TRUE(Says(Prepare(Node("old")), "was restored from another source"));
  Check(disk_->Remove("in/file"));
  EXPECT_EQ(NameOf(Node("in/file")), name);
  EXPECT_TRUE(Says(Prepare(Node("in/typo")), "was restored from another source"));
  EXPECT_EQ(Files("new"), files);
}

TEST_F(Restoring, OnlyNodesWithTheSameDataAndMembersShareAName) {
  const std::string name = NameOf(Node("in/file"));
  EXPECT_TRUE(name.starts_with("raftd-restored-")) << name;
  EXPECT_TRUE(Says(said_.text, "restore with another --cluster"));
  WriteBackup("copy", state_);
  EXPECT_EQ(NameOf(Node("in/copy", "second", 5)), name);
  WriteOtherBackup("other");
  EXPECT_NE(NameOf(Node("in/other", "other")), name);
  EXPECT_NE(NameOf(Node("old", "survivor")), name);
  EXPECT_EQ(NameOf(Node("", "empty")), "raftd");
  Options larger = Node("in/file", "larger");
  larger.peers[NodeId(6)] = {"c", 1};
  EXPECT_NE(NameOf(larger), name);

  // A restored cluster is lost in turn.
  Options again = Node("new", "again");
  again.cluster = name;
  EXPECT_NE(NameOf(again), name);
  EXPECT_EQ(options_.cluster.size(), name.size());
  EXPECT_EQ(Value(), "abcd");
}

TEST_F(Restoring, ASoleMemberGetsANewNameEachTime) {
  Options alone = Node("in/file");
  alone.peers.erase(NodeId(5));
  const std::string name = NameOf(alone);
  EXPECT_FALSE(Says(said_.text, "another --cluster"));
  EXPECT_EQ(NameOf(alone), name);
  alone.data = "again";
  EXPECT_NE(NameOf(alone), name);
}

TEST_F(Restoring, AnEmptyNodeCanJoinButCannotBeAFirstMember) {
  const std::string name = NameOf(Node("in/file"));
  Options empty = Node("", "empty", 5);
  empty.cluster = name;
  EXPECT_TRUE(Says(Prepare(empty), "has none of the data of the restored cluster"));

  // The first attempt lacks the name.
  empty.peers.clear();
  empty.cluster = "raftd";
  ASSERT_EQ(Prepare(empty), "");
  ASSERT_NE(Start(), nullptr);
  empty.cluster = name;
  ASSERT_EQ(Prepare(empty), "");
  EXPECT_NE(Start(), nullptr);

  // A member of the old cluster keeps its files, by which it is refused.
  const auto files = Files("old");
  empty.id = NodeId(3);
  empty.data = "old";
  ASSERT_EQ(Prepare(empty), "");
  EXPECT_EQ(Files("old"), files);
}

TEST_F(Restoring, SurvivesAFaultAtEachStep) {
  const std::unique_ptr<raft::SimulatedDisk> before = disk_->AfterPowerLoss({});
  for (const auto& [source, value] : {std::pair{"in/file", "abcd"}, {"old", "abcdef"}}) {
    disk_ = before->AfterPowerLoss({});
    const std::string name = NameOf(Node(source));
    const uint64_t steps = disk_->operations();
    disk_ = disk_->AfterPowerLoss({});
    EXPECT_EQ(NameOf(Node("")), name);
    for (uint64_t step = 0; step < steps; ++step) {
      for (const raft::Fault fault : {raft::Fault::kCrash, raft::Fault::kNoSpace}) {
        SCOPED_TRACE(Cat(source, ", step ", step));
        disk_ = before->AfterPowerLoss({});
        disk_->FailAt(step, fault);
        ASSERT_NE(Prepare(Node(source)), "");
        const std::unique_ptr<raft::SimulatedDisk> failed = std::move(disk_);
        for (const raft::Survival& survival : failed->Survivals(3)) {
          disk_ = failed->AfterPowerLoss(survival);
          // Without --restore, the node has all of the data, is refused, or is a new empty node.
          const std::string refusal = Prepare(Node(""));
          if (!refusal.empty()) {
            EXPECT_TRUE(Says(refusal, "has not finished"));
          } else if (options_.cluster == name) {
            EXPECT_EQ(Value(), value);
          } else {
            for (const auto& [file, content] : Files("new")) {
              EXPECT_TRUE(file == "lock" || file == "restoring.tmp") << file;
            }
          }
          ASSERT_EQ(NameOf(Node(source)), name);
          ASSERT_EQ(Value(), value);
        }
      }
    }
  }
}

TEST_F(Restoring, AnUnfinishedRestoreLeavesNothingInTheNextOne) {
  ASSERT_EQ(Prepare(Node("old")), "");
  Check(disk_->Rename("new/restored", "new/restoring"));
  ASSERT_EQ(Prepare(Node("in/file")), "");
  EXPECT_EQ(Value(), "abcd");
}

}  // namespace
}  // namespace raftd::backup
