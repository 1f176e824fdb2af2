#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>

#include "raft-wasm/redis/database.h"
#include "raft-wasm/redis/memory.h"
#include "raft-wasm/redis/testing/entries.h"
#include "raft-wasm/redis/testing/snapshots.h"
#include "tests/support/seeds.h"

namespace redis {
namespace {

using testing::Commands;
using testing::Proposer;
using testing::RandomCommands;
using testing::RestoreFrom;

// A part, and a piece that was waiting in the sink.
constexpr uint64_t kMostBytesAtOnce = 3 * (64 << 10);

// Saves the database and checks the snapshot. `between` runs before each part, with the writer.
// Returns the number of parts.
template <typename Between>
int CheckSaving(Database* database, const Between& between) {
  const uint64_t hash = database->Hash();
  int parts = 0;
  const auto save = [&](raft::SnapshotWriter* writer) {
    const std::unique_ptr<raft::StateSaver> saver = database->BeginSave(writer);
    EXPECT_LE(writer->size(), kMostBytesAtOnce);
    raft::Status status;
    for (bool complete = false; status.ok() && !complete; ++parts) {
      between(parts, *writer);
      const uint64_t size = writer->size();
      status = saver->Save(&complete);
      EXPECT_LE(writer->size() - size, kMostBytesAtOnce);
    }
    return status;
  };
  Database restored(0);
  EXPECT_TRUE(RestoreFrom(save, &restored).ok());
  EXPECT_EQ(restored.Hash(), hash);
  return parts;
}

// A string, a list and a hash of several parts each. Some items are longer than a part.
void AddLargeKeys(RandomCommands* random, Proposer* node) {
  for (int i = 0; i < 1500; ++i) {
    node->Run(random->Fill("append K V", "string"));
    node->Run(random->Fill("rpush K V", "list"));
    node->Run(random->Fill("hset K F V", "hash"));
    if (i % 700 != 0) continue;
    const std::string text = std::to_string(i) + std::string(100'000, 'y') + std::to_string(i);
    node->Run({i == 0 ? "LPUSH" : "RPUSH", "list", text});
    node->Run({"HSET", "hash", std::to_string(i), text, text, text});
  }
}

Arguments ChangeOfLargeKey(RandomCommands* random) {
  constexpr std::string_view kForms[] = {"append string V",
                                         "setrange string O V",
                                         "lpush list V",
                                         "rpush list V",
                                         "lpop list I",
                                         "rpop list I",
                                         "lset list I V",
                                         "linsert list BEFORE V V",
                                         "linsert list AFTER V V",
                                         "lrem list I V",
                                         "ltrim list 9 -9",
                                         "lmove list list D D",
                                         "lmove list K D D",
                                         "hset hash F V F V F V",
                                         "hdel hash F F F",
                                         "hincrby hash F N",
                                         "hset hash 0 V",
                                         "hdel hash 700",
                                         "pexpire hash 100000"};
  return random->Fill(kForms[random->Below(std::size(kForms))]);
}

TEST(DatabaseSaver, WritesLargeKeysInPartsAsTheyWere) {
  for (const uint64_t seed : TestSeeds(24)) {
    SCOPED_TRACE(seed);
    RandomCommands random(seed, 300, 250'000);
    Proposer node;
    AddLargeKeys(&random, &node);
    // Commands write parts of any size then. The node's own limit refuses nothing.
    const bool is_tight = seed % 3 == 0;
    if (is_tight) node.database.set_max_memory(1);
    const auto disturb = [&](int /*part*/, const raft::SnapshotWriter& writer) {
      const auto run = [&](const Commands& commands) {
        const uint64_t size = writer.size();
        node.Exec(commands);
        EXPECT_TRUE(is_tight || writer.size() == size) << commands[0][0];
      };
      for (size_t left = random.Below(60); left > 0; --left) run({ChangeOfLargeKey(&random)});
      const std::string key = random.Below(3) == 0   ? "string"
                              : random.Below(2) == 0 ? "list"
                                                     : "hash";
      run({{"RENAME", key, "away"}, {"RENAME", "away", random.Below(30) == 0 ? "list" : key}});
      if (random.Below(20) == 0) run({random.Fill("lrem list 0 V")});
      if (seed % 2 == 0)
        run({random.Fill(testing::kCommandForms[random.Below(std::size(testing::kCommandForms))],
                         key)});
      node.now_ms += 10;
    };
    // The second snapshot finds the marks of the first.
    EXPECT_GT(CheckSaving(&node.database, disturb), is_tight ? 0 : 15);
    CheckSaving(&node.database, disturb);
    Database restored(0);
    ASSERT_TRUE(testing::CopyBySnapshot(&node.database, &restored).ok());
    while (node.database.Tidy()) {
    }
    EXPECT_EQ(node.database.used_bytes(), restored.used_bytes());
  }
}

TEST(DatabaseSaver, WritesManyKeysAsTheyWereUnderAllCommands) {
  for (const uint64_t seed : TestSeeds(10)) {
    SCOPED_TRACE(seed);
    RandomCommands random(seed, 400, 30'000);
    Proposer node;
    if (seed % 3 == 0) node.database.set_max_memory(1'000'000);
    const auto disturb = [&](int /*part*/, const raft::SnapshotWriter& /*writer*/) {
      for (int i = 0; i < 100; ++i) node.Run(random.Next());
      node.now_ms += 10;
    };
    for (int round = 0; round < 3; ++round) {
      for (int i = 0; i < 200; ++i) {
        for (const char* form :
             {"setrange K O V", "rpush K V V V", "hset K F V F V", "pexpire K T"})
          node.Run(random.Fill(form));
      }
      CheckSaving(&node.database, disturb);
    }
  }
}

TEST(DatabaseSaver, WritesTheRepliesOfSessionsInParts) {
  Proposer node;
  node.Run({"SETRANGE", "a", "1000000", "x"});
  const uint64_t session = node.OpenSession();
  node.Once(session, 1, {{"GETDEL", "a"}});
  const size_t used = UsedMemory();
  const auto replace = [&](int part, const raft::SnapshotWriter& /*writer*/) {
    // The saver has no copy of the reply.
    EXPECT_TRUE(part > 0 || UsedMemory() < used + 500'000);
    node.Once(session, 2 + static_cast<uint64_t>(part), {{"INCR", "b"}});
  };
  EXPECT_GT(CheckSaving(&node.database, replace), 10);
}

// Fills a database with the command, begins a snapshot, deletes all, and fills a part of it again.
// No part of the snapshot is asked for meanwhile.
void CheckRefilling(const std::string& command, size_t value_size, bool flushes, int percent) {
  constexpr uint64_t kLimit = 6 << 20;
  Proposer node;
  node.SetLimit(kLimit);
  const auto add = [&](int i) {
    Arguments words = {command, command == "SET" ? std::to_string(i) : "0",
                       std::string(value_size, 'x')};
    if (command == "HSET") words.insert(words.begin() + 2, std::to_string(i));
    return !node.Run(words).starts_with("-OOM");
  };
  const size_t empty = UsedMemory();
  Arguments deletion = {"DEL"};
  int count = 0;
  while (add(count)) deletion.push_back(std::to_string(count++));
  {
    raft::SimulatedDisk disk;
    std::unique_ptr<raft::DataDirectory> directory;
    std::unique_ptr<raft::SnapshotWriter> writer;
    ASSERT_TRUE(raft::DataDirectory::Open(&disk, "data", &directory).ok());
    ASSERT_TRUE(raft::SnapshotWriter::Create(directory.get(), {}, {}, &writer).ok());
    const std::unique_ptr<raft::StateSaver> saver = node.database.BeginSave(writer.get());
    node.Run(flushes ? Arguments{"FLUSHALL"} : deletion);
    EXPECT_LE(writer->size(), kMostBytesAtOnce);
    for (int i = 0; i < count * percent / 100; ++i) {
      const uint64_t size = writer->size();
      ASSERT_TRUE(add(i));
      // The first write also pays for the copies that DEL has made.
      ASSERT_TRUE(i == 0 || writer->size() - size <= kMostBytesAtOnce);
    }
  }
  // The disk is gone now, but not the large values that the abandoned snapshot held.
  EXPECT_LT(UsedMemory() - empty, kLimit + kLimit / 2);
  while (node.database.Tidy()) {
  }
  EXPECT_LT(UsedMemory() - empty, node.database.used_bytes() + kLimit / 4);
}

TEST(DatabaseSaver, KeepsLittleMemoryBeyondTheLimit) {
  for (const char* const command : {"SET", "RPUSH", "HSET", "APPEND"}) {
    for (const bool flushes : {true, false}) {
      for (const int percent : {25, 100}) {
        SCOPED_TRACE(::testing::Message()
                     << command << ", flush " << flushes << ", " << percent << "%");
        CheckRefilling(command, percent == 25 ? 2000 : 5000, flushes, percent);
      }
    }
  }
}

}  // namespace
}  // namespace redis
