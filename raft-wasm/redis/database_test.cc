#include "raft-wasm/redis/database.h"

#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <utility>

#include "raft-storage/data_directory.h"
#include "raft-storage/snapshot_file.h"
#include "raft-storage/testing/simulated_disk.h"
#include "raft-wasm/redis/call.h"
#include "raft-wasm/redis/testing/lone_node.h"
#include "raft-wasm/redis/testing/snapshots.h"
#include "tests/support/seeds.h"

namespace redis {
namespace {

using testing::LoneNode;
using testing::RestoreFrom;
using testing::StateOf;

std::string Hexadecimal(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    for (const int digit : {static_cast<uint8_t>(c) >> 4, c & 15}) {
      text.push_back("0123456789abcdef"[digit]);
    }
  }
  return text;
}

TEST(Database, KeysExpireByTheTimeOfEntriesAndReads) {
  LoneNode node;
  Connection client(&node.context);
  EXPECT_EQ(node.Ask(&client, "SET a 1 PX 100\r\nSET b 2 EX 10\r\nDBSIZE"), "+OK\r\n+OK\r\n:2\r\n");
  node.now_ms += 99;
  EXPECT_EQ(node.Ask(&client, "PTTL a\r\nTTL b"), ":1\r\n:10\r\n");
  const uint64_t before = node.database.Hash();
  node.now_ms += 1;
  EXPECT_EQ(node.Ask(&client, "GET a"), "$-1\r\n");
  EXPECT_EQ(node.Ask(&client, "DBSIZE"), ":1\r\n");
  // Reads change nothing.
  EXPECT_EQ(node.database.Hash(), before);
  // More than 32 bits.
  EXPECT_EQ(node.Ask(&client, "PEXPIREAT b 5000000000000\r\nPEXPIRETIME b"),
            ":1\r\n:5000000000000\r\n");
  // A proposer whose clock is behind does not bring back what had expired.
  EXPECT_EQ(node.Ask(&client, "SET c 3"), "+OK\r\n");
  node.now_ms -= 50;
  EXPECT_EQ(node.Ask(&client, "GET a\r\nSETNX a 4"), "$-1\r\n:1\r\n");
  EXPECT_EQ(node.Ask(&client, "PTTL a"), ":-1\r\n");
}

TEST(Database, SnapshotsHoldEverything) {
  LoneNode node;
  Connection client(&node.context);
  node.Ask(&client, "MSET a 1 b 2 c 3\r\nEXPIRE b 100\r\nSET gone 1 PX 5\r\nRAFT.SESSION");
  const std::string session = std::to_string(node.index);
  EXPECT_EQ(node.Ask(&client, "RAFT.ONCE " + session + " 1 INCR a"), ":2\r\n");
  node.database.set_node_data("addresses");
  node.now_ms += 10;
  // An inline request could not be as long.
  client.Receive(EncodeRequest({"SET", "large", std::string(1 << 20, 'x')}));
  EXPECT_EQ(node.Serve(&client), "+OK\r\n");

  const uint64_t hash = node.database.Hash();
  LoneNode copy;
  copy.index = node.index;
  copy.now_ms = node.now_ms;
  copy.context = node.context;
  const auto save = [&node](raft::SnapshotWriter* writer) { return node.database.Save(writer); };
  ASSERT_TRUE(RestoreFrom(save, &copy.database).ok());
  EXPECT_EQ(copy.database.Hash(), hash);
  EXPECT_EQ(copy.database.node_data(), "addresses");
  Connection other(&copy.context);
  for (LoneNode* const each : {&node, &copy}) {
    Connection* const asked = each == &node ? &client : &other;
    EXPECT_EQ(each->Ask(asked, "RAFT.ONCE " + session + " 1 INCR a"), ":2\r\n");
    EXPECT_EQ(each->Ask(asked, "GET a\r\nSTRLEN large\r\nTTL b\r\nDBSIZE"),
              "$1\r\n2\r\n:1048576\r\n:100\r\n:4\r\n");
  }
  EXPECT_EQ(copy.database.Hash(), node.database.Hash());
  node.Ask(&client, "SET a 3");
  EXPECT_NE(copy.database.Hash(), node.database.Hash());
}

// Whatever happens to the keys while a snapshot is written, it has them as they were.
TEST(Database, SavesInPartsTheStateThatItHadBefore) {
  for (const uint64_t seed : TestSeeds(20)) {
    SCOPED_TRACE(seed);
    std::minstd_rand random(static_cast<uint32_t>(seed));
    LoneNode node;
    Connection client(&node.context);
    const std::string padding(200, 'x');
    const auto change = [&] {
      const std::string key = "key" + std::to_string(random() % 3000);
      const std::string list = "list" + std::to_string(random() % 20);
      const std::string hash = "hash" + std::to_string(random() % 20);
      switch (random() % 9) {
        case 0:
          return "DEL " + key;
        case 1:
          return "SET " + key + " " + padding + " PX " + std::to_string(1 + random() % 50);
        case 2:
          return "RENAME " + key + " key" + std::to_string(random() % 3000);
        case 3:
          return "RPUSH " + list + " " + key;
        case 4:
          return "LPOP " + list;
        case 5:
          return "HSET " + hash + " " + key + " " + padding;
        case 6:
          return "PEXPIRE " + key + " 20";
        default:
          return "SET " + key + " " + std::to_string(random());
      }
    };
    const auto disturb = [&](int changes) {
      std::string lines;
      for (int i = 0; i < changes; ++i) lines += change() + "\r\n";
      client.Receive(lines);
      node.Serve(&client);
      node.now_ms += random() % 10;
    };
    for (int i = 0; i < 3000; ++i) {
      client.Receive("SET key" + std::to_string(i) + " " + padding + "\r\n");
    }
    disturb(1000);
    const uint64_t hash = node.database.Hash();
    int parts = 0;
    const auto save = [&](raft::SnapshotWriter* writer) {
      const std::unique_ptr<raft::StateSaver> saver = node.database.BeginSave(writer);
      raft::Status status;
      for (bool complete = false; status.ok() && !complete; ++parts) {
        disturb(100);
        if (seed % 4 == 0 && parts == 2) node.Ask(&client, "FLUSHALL");
        status = saver->Save(&complete);
      }
      return status;
    };
    LoneNode copy;
    ASSERT_TRUE(RestoreFrom(save, &copy.database).ok());
    EXPECT_EQ(copy.database.Hash(), hash);
    EXPECT_NE(node.database.Hash(), hash);
    EXPECT_GT(parts, 4);
  }
}

// A session keeps replies, so what they say must not depend on when a node frees memory.
TEST(Database, PagesOfKeysAreTheSameOnANodeFromASnapshot) {
  LoneNode node;
  Connection client(&node.context);
  // More than are freed with the next two entries.
  std::string keys;
  for (int i = 0; i < 3000; ++i) keys += "SET gone" + std::to_string(i) + " 1 PX 5\r\n";
  client.Receive(keys);
  node.Serve(&client);
  node.Ask(&client, "MSET a 1 b 2 c 3 d 4\r\nRAFT.SESSION");
  const std::string session = std::to_string(node.index);
  node.now_ms += 10;
  node.Ask(&client, "SET e 5");
  LoneNode copy;
  const auto save = [&node](raft::SnapshotWriter* writer) { return node.database.Save(writer); };
  ASSERT_TRUE(RestoreFrom(save, &copy.database).ok());
  client.Receive("MULTI\r\nSCAN 0 COUNT 2\r\nRAFT.ONCE " + session + " 1 EXEC\r\n");
  const Action scan = client.Next(node.now_ms);
  copy.index = node.index;
  EXPECT_EQ(node.Do(scan).reply, copy.Do(scan).reply);
  EXPECT_EQ(copy.database.Hash(), node.database.Hash());
}

TEST(Database, AppliesNothingTwice) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("INCR a\r\nINCR a\r\n");
  const Action first = client.Next(0);
  const Action second = client.Next(0);
  EXPECT_EQ(node.Do(second).reply, ":1\r\n");
  EXPECT_TRUE(node.Do(second).reply.starts_with("-UNCONFIRMED "));
  EXPECT_TRUE(node.Do(first).reply.starts_with("-UNCONFIRMED "));
  Connection other(&node.context);
  EXPECT_EQ(node.Ask(&other, "GET a"), "$1\r\n1\r\n");
}

TEST(Database, AppliesNothingTwiceWhenAClockIsAhead) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("INCR a\r\n");
  const Action write = client.Next(node.now_ms);
  EXPECT_EQ(node.Do(write).reply, ":1\r\n");
  ConnectionContext elsewhere;
  Connection other(&elsewhere);
  other.Receive("SET b 1\r\n");
  node.Do(other.Next(node.now_ms + 1'000'000'000));
  EXPECT_TRUE(node.Do(write).reply.starts_with("-UNCONFIRMED "));
}

TEST(Database, RepeatedCommandsOfASessionHaveTheirFirstReply) {
  LoneNode node;
  Connection client(&node.context);
  ASSERT_EQ(node.Ask(&client, "RAFT.SESSION"), ":1\r\n");
  EXPECT_EQ(node.Ask(&client, "RAFT.ONCE 1 1 INCR a\r\nRAFT.ONCE 1 2 INCR a"), ":1\r\n:2\r\n");
  // After a lost connection a client sends again all that was not answered.
  Connection again(&node.context);
  EXPECT_EQ(node.Ask(&again, "RAFT.ONCE 1 1 INCR a\r\nRAFT.ONCE 1 2 INCR a"), ":1\r\n:2\r\n");
  EXPECT_EQ(node.Ask(&again, "MULTI\r\nGETDEL a\r\nGET a\r\nRAFT.ONCE 1 3 EXEC"),
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n$1\r\n2\r\n$-1\r\n");
  EXPECT_TRUE(node.Ask(&again, "HELLO 3").starts_with("%7\r\n"));
  EXPECT_EQ(node.Ask(&again, "MULTI\r\nGETDEL a\r\nGET a\r\nRAFT.ONCE 1 3 EXEC"),
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n$1\r\n2\r\n_\r\n");
  // One that is missing has to come first, or it could never be applied.
  EXPECT_TRUE(node.Ask(&again, "RAFT.ONCE 1 5 INCR a").starts_with("-TRYAGAIN "));
  EXPECT_TRUE(node.Ask(&again, "RAFT.ONCE 9 1 INCR a").starts_with("-NOSESSION "));
  EXPECT_EQ(node.Ask(&again, "EXISTS a"), ":0\r\n");
}

// A few bytes could ask for any amount of memory.
TEST(Database, LeavesOutRepliesThatAreTooLong) {
  LoneNode node;
  Connection client(&node.context);
  node.Ask(&client, "SETRANGE a 67108863 x");
  const std::string error =
      "-ERR the reply is left out, as replies have at most 268435456 bytes together: ask for less "
      "at a time\r\n";
  const std::string replies =
      node.Ask(&client, "MULTI\r\nPING\r\nMGET a a a a\r\nGETDEL a\r\nEXEC");
  const std::string before = "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*3\r\n+PONG\r\n" + error;
  EXPECT_EQ(replies.substr(0, before.size()), before);
  // What is taken away is answered all the same.
  EXPECT_EQ(replies.size(),
            before.size() + std::string("$67108864\r\n\r\n").size() + kMaxStringSize);
}

// Each of 10 000 sessions could keep the longest reply there is.
TEST(Database, KeepsFewLongRepliesOfSessions) {
  constexpr size_t kSize = 50'000'000;
  LoneNode node;
  Connection client(&node.context);
  node.Ask(&client, "SETRANGE a " + std::to_string(kSize - 1) + " x");
  const auto ask = [&](int session) {
    return node.Ask(&client, "RAFT.ONCE " + std::to_string(session) + " 1 GETEX a").size();
  };
  for (int session = 2; session <= 5; ++session) {
    EXPECT_EQ(node.Ask(&client, "RAFT.SESSION"), ":" + std::to_string(session) + "\r\n");
  }
  for (int session = 2; session <= 5; ++session) EXPECT_GT(ask(session), kSize);
  // The first has made room for others.
  EXPECT_LT(ask(2), 100u);
  for (int session = 3; session <= 5; ++session) EXPECT_GT(ask(session), kSize);
}

TEST(Database, RefusesWhatItCannotRead) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("SET a 1\r\n");
  const std::string entry = client.Next(0).data;
  Applied applied;
  for (size_t size = 0; size < entry.size(); ++size) {
    const raft::Status status =
        node.database.Apply(raft::Index(1), std::string_view(entry).substr(0, size), &applied);
    // Without its command it is whole, and does nothing.
    EXPECT_TRUE(status.ok() || status.code() == raft::StatusCode::kMalformed);
  }
  EXPECT_EQ(node.database.size(), 0u);
  const std::string state = StateOf(node.database);
  for (size_t size = 1; size < state.size(); ++size) {
    const auto cut = [&](raft::SnapshotWriter* writer) {
      return writer->Append(std::string_view(state).substr(0, size));
    };
    EXPECT_EQ(RestoreFrom(cut, &node.database).code(), raft::StatusCode::kCorruption);
  }
  // Nothing could be added to such a time.
  std::string late;
  EncodeHeader({.time_ms = ~uint64_t{0}, .watched = {}}, &late);
  EXPECT_EQ(node.database.Apply(raft::Index(1), late, &applied).code(),
            raft::StatusCode::kMalformed);
  std::string newer = entry;
  newer[0] = 3;
  EXPECT_EQ(node.database.Apply(raft::Index(1), newer, &applied).code(),
            raft::StatusCode::kInvalidConfig);
}

TEST(Database, RestoresAWholeKnownStateOrNothing) {
  LoneNode node;
  Connection client(&node.context);
  node.Ask(&client, "SET a 1");
  const std::string state = StateOf(node.database);
  const auto restore = [&](const std::string& text) {
    return RestoreFrom([&](raft::SnapshotWriter* writer) { return writer->Append(text); },
                       &node.database)
        .code();
  };
  node.Ask(&client, "SET b 2");
  EXPECT_EQ(restore(state), raft::StatusCode::kOk);
  EXPECT_EQ(StateOf(node.database), state);
  EXPECT_EQ(restore(state + "x"), raft::StatusCode::kCorruption);
  EXPECT_EQ(node.database.size(), 0u);
  EXPECT_EQ(restore("\3" + state.substr(1)), raft::StatusCode::kInvalidConfig);
}

TEST(Database, ReportsAPartOfASnapshotThatFoundNoSpace) {
  LoneNode node;
  node.database.set_node_data(std::string(70'000, 'x'));
  raft::SimulatedDisk disk;
  std::unique_ptr<raft::DataDirectory> directory;
  std::unique_ptr<raft::SnapshotWriter> writer;
  ASSERT_TRUE(raft::DataDirectory::Open(&disk, "data", &directory).ok());
  ASSERT_TRUE(raft::SnapshotWriter::Create(directory.get(), {}, {}, &writer).ok());
  disk.FailAt(disk.operations(), raft::Fault::kNoSpace);
  EXPECT_EQ(node.database.Save(writer.get()).code(), raft::StatusCode::kNoSpace);
}

// What was stored has to be readable for ever, and the same on every machine:
// docs/internals/raftd-formats.md.
TEST(Database, KeepsItsFormats) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("HELLO 3\r\nSET a 1 PX 5000\r\n");
  const Action first = client.Next(node.now_ms);
  EXPECT_EQ(Hexadecimal(first.data),
            "0101070000000000000001c0843d0000000503534554016101310250580435303030");
  client.Complete(first.ticket, node.Do(first));
  const std::string replies = node.Ask(
      &client, "RAFT.SESSION\r\nRAFT.ONCE 2 1 INCRBYFLOAT a 0.2\r\nHSET h f 1 g 2\r\nRPUSH l x y");
  EXPECT_TRUE(replies.ends_with("+OK\r\n:2\r\n$3\r\n1.2\r\n:2\r\n:2\r\n")) << replies;
  node.database.set_node_data("n");
  EXPECT_EQ(
      Hexadecimal(StateOf(node.database)),
      "01c0843d016e0102c0843d0101030924330d0a312e320d0a0107c0843d0501016103c9ab3d03312e3202016804"
      "0002016701320166013103016c0500020178017900");
  EXPECT_EQ(node.database.Hash(), 17271228649404550494u);
}

}  // namespace
}  // namespace redis
