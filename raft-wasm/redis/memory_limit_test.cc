#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/database.h"
#include "raft-wasm/redis/memory.h"
#include "raft-wasm/redis/testing/entries.h"
#include "raft-wasm/redis/testing/snapshots.h"
#include "tests/support/seeds.h"

namespace redis {
namespace {

using testing::Commands;
using testing::CopyBySnapshot;
using testing::Proposer;
using testing::RandomCommands;
using testing::StateOf;

constexpr uint64_t kMiB = 1 << 20;
constexpr std::string_view kRefused =
    "-OOM command not allowed when used memory > 'maxmemory'.\r\n";

uint64_t TidyBytes(Database* database) {
  while (database->Tidy()) {
  }
  return database->used_bytes();
}

Commands RandomEntry(RandomCommands* random) {
  Commands commands(random->Below(3) == 0 ? 2 + random->Below(12) : 1);
  for (Arguments& command : commands) command = random->Next();
  return commands;
}

TEST(MemoryLimit, RandomCommandsIncludeEveryWrite) {
  for (const Command* const command : AllCommands()) {
    const auto is_its_form = [command](std::string_view form) {
      return form.substr(0, form.find(' ')) == command->name;
    };
    if (command->kind != CommandKind::kWrite) continue;
    EXPECT_TRUE(std::ranges::any_of(testing::kCommandForms, is_its_form)) << command->name;
  }
}

TEST(MemoryLimit, TheCountEqualsThatOfARestoredNodeAndStaysWithinMostGrowth) {
  for (const uint64_t seed : TestSeeds(10)) {
    SCOPED_TRACE(seed);
    RandomCommands random(seed, 3 + seed % 20, 3000);
    Proposer node;
    for (int i = 0; i < 2000; ++i) {
      const std::string entry = node.Encode(RandomEntry(&random));
      bool depends = false;
      const uint64_t most = node.database.used_bytes() + node.database.MostGrowth(entry, &depends);
      node.Apply(entry);
      ASSERT_LE(node.database.used_bytes(), most) << i;
      node.now_ms += random.Below(3);
      if (i % 50 != 0) continue;
      Database restored(0);
      ASSERT_TRUE(CopyBySnapshot(&node.database, &restored).ok());
      ASSERT_EQ(TidyBytes(&node.database), restored.used_bytes()) << i;
      ASSERT_EQ(node.database.size(), restored.size());
    }
  }
}

TEST(MemoryLimit, NoEntryPassesTheLimitAndARefusedOneChangesNothing) {
  for (const uint64_t seed : TestSeeds(20)) {
    SCOPED_TRACE(seed);
    RandomCommands random(seed, 2 + seed % 8, 3000);
    Proposer node;
    int refused = 0;
    for (int i = 0; i < 2000; ++i) {
      node.now_ms += random.Below(3);
      node.Run({"PING"});
      // Around the present size, where a bound that is too low shows.
      const uint64_t before = TidyBytes(&node.database);
      const uint64_t limit =
          std::max<uint64_t>(before + random.Below(1 << random.Below(14)), 101) - 100;
      node.SetLimit(limit);
      const uint64_t fitted = node.database.used_bytes();
      const std::string entry = node.Encode(RandomEntry(&random));
      // The snapshot differs from that of a refusal only if a command was executed.
      --node.ticket;
      Database idle(0);
      const bool compares = i % 20 == 0;
      ASSERT_TRUE(!compares || CopyBySnapshot(&node.database, &idle).ok());
      const std::string ping = node.Encode({{"PING"}});
      const std::string reply = node.Apply(entry);
      ASSERT_LE(node.database.used_bytes(), std::max(fitted, limit)) << i;
      if (reply != kRefused) {
        ASSERT_EQ(reply.find("-OOM"), std::string::npos);
        continue;
      }
      ++refused;
      ASSERT_EQ(node.database.used_bytes(), fitted);
      node.ApplyTo(&idle, ping);
      ASSERT_TRUE(!compares || StateOf(idle) == StateOf(node.database)) << i;
    }
    EXPECT_GT(refused, 200);
    EXPECT_LT(refused, 1800);
  }
}

TEST(MemoryLimit, NodesAgreeWhateverTheirSettingsAndSnapshots) {
  for (const uint64_t seed : TestSeeds(6)) {
    SCOPED_TRACE(seed);
    RandomCommands random(seed, 12, 20'000);
    Proposer node;
    // One builds the same replies, one has hardly room for any, and one has proposed nothing.
    Database restored(Proposer::kOwnOrigin);
    Database tight(Proposer::kOwnOrigin);
    Database follower(0);
    tight.set_max_reply_bytes(10);
    tight.set_max_memory(10);
    const auto apply = [&](const std::string& entry) {
      std::string reply = node.Apply(entry);
      EXPECT_EQ(node.ApplyTo(&restored, entry), reply);
      node.ApplyTo(&tight, entry);
      node.ApplyTo(&follower, entry);
      return reply;
    };
    uint64_t session = 0;
    uint64_t sequence = 0;
    int refused = 0;
    for (int i = 0; i < 1500 && !HasFailure(); ++i) {
      if (i % 300 == 0) {
        // More expired keys than an entry frees, which only some of the nodes will have.
        apply(EncodeMemoryLimits({}));
        apply(node.Encode({{"RAFT.SESSION"}}));
        session = node.index;
        sequence = 0;
        Commands expiring;
        for (int key = 0; key < 5000; ++key)
          expiring.push_back({"PSETEX", "e" + std::to_string(key), "1", ""});
        apply(node.Encode(expiring));
        ++node.now_ms;
        apply(node.Encode({{"PING"}}));
        apply(EncodeMemoryLimits({{1, 10'000 + random.Below(30'000)}, {2, 1}}));
      }
      if (i % 100 == 0) {
        ASSERT_TRUE(CopyBySnapshot(&follower, &restored).ok());
        tight.Tidy();
      }
      Commands commands = RandomEntry(&random);
      if (i % 600 == 0)
        commands = {{"FLUSHALL"}, {"SETRANGE", "a", "50000", "x"}, {"COPY", "b", "c"}};
      const bool once = random.Below(3) == 0;
      const std::string reply =
          apply(node.Encode(commands, once ? session : 0, once ? sequence + 1 : 0));
      refused += reply == kRefused ? 1 : 0;
      sequence += once && reply != kRefused ? 1 : 0;
      node.now_ms += random.Below(3);
      if (i % 10 != 0) continue;
      for (const Database* const other : {&restored, &tight, &follower})
        EXPECT_EQ(other->Hash(), node.database.Hash()) << i;
    }
    EXPECT_GT(refused, 10);
  }
}

TEST(MemoryLimit, WhatDoesNotGrowWorksAboveTheLimit) {
  Proposer node;
  const std::string value(1000, 'x');
  node.Exec({{"MSET", "a", value, "b", value, "n", "1"},
             {"HSET", "h", "f", value, "g", "1"},
             {"RPUSH", "l", value, "1", "2", "3", "4"}});
  node.SetLimit(1);
  const Commands commands = {{"SET", "a", value},
                             {"SET", "a", value, "EX", "100"},
                             {"GETSET", "a", value},
                             {"SETRANGE", "a", "5", "y"},
                             {"INCR", "n"},
                             {"INCRBYFLOAT", "n", "0.5"},
                             {"EXPIRE", "b", "100"},
                             {"RENAME", "b", "c"},
                             {"HSET", "h", "f", value},
                             {"HINCRBY", "h", "g", "1"},
                             {"HDEL", "h", "f"},
                             {"LSET", "l", "0", value},
                             {"LMOVE", "l", "l", "LEFT", "RIGHT"},
                             {"LPOP", "l", "2"},
                             {"LTRIM", "l", "0", "0"},
                             {"COPY", "none", "d"},
                             {"COPY", "a", "n"},
                             {"GETDEL", "a"},
                             {"DEL", "c"},
                             {"FLUSHALL"}};
  EXPECT_EQ(node.Run({"SET", "new", ""}), kRefused);
  EXPECT_EQ(node.Run({"RENAME", "a", value}), kRefused);
  EXPECT_EQ(node.Run({"RAFT.SESSION"}), kRefused);
  EXPECT_TRUE(node.Run({"SETRANGE", "a", "99999999", "x"}).starts_with("-ERR string exceeds"));
  for (const Arguments& command : commands) EXPECT_NE(node.Run(command)[0], '-') << command[0];
  EXPECT_EQ(node.database.used_bytes(), 0u);
}

TEST(MemoryLimit, ATransactionIsRefusedAsAWholeBeforeItAllocates) {
  Proposer node;
  node.SetLimit(10 * kMiB);
  node.Run({"SETRANGE", "big", "6000000", "x"});
  EXPECT_EQ(node.Exec({{"DEL", "big"}, {"SETRANGE", "new", "6000000", "x"}}),
            "*2\r\n:1\r\n:6000001\r\n");
  EXPECT_EQ(node.Exec({{"FLUSHALL"},
                       {"SETRANGE", "a", "6000000", "x"},
                       {"RENAME", "a", "b"},
                       {"SET", "b", "1"},
                       {"SETRANGE", "a", "1000000", "x"}})[0],
            '*');
  Commands copies = {{"SET", "first", "1"}};
  // These would leave nothing in the state, but all of it in the reply.
  Commands returned;
  for (int i = 0; i < 100; ++i) {
    copies.push_back({"COPY", "a", std::to_string(i)});
    returned.insert(returned.end(), {{"COPY", "a", "c"}, {"GETDEL", "c"}, {"DEL", "c"}});
  }
  EXPECT_EQ(node.Exec(copies), kRefused);
  EXPECT_EQ(node.Exec(returned).substr(0, 100), kRefused);
  EXPECT_EQ(node.Run({"EXISTS", "first", "0"}), ":0\r\n");
  copies.resize(9);
  EXPECT_EQ(node.Exec(copies)[0], '*');
  // The element is still there when its first list is gone, and a copy of it does not fit.
  node.Exec({{"FLUSHALL"}, {"RPUSH", "l", std::string(6 * kMiB, 'x')}});
  EXPECT_EQ(node.Exec({{"RPOPLPUSH", "l", "m"}, {"DEL", "l"}, {"COPY", "m", "n"}}), kRefused);
}

TEST(MemoryLimit, ARefusalKeepsTheNumberOfASessionAndARetryGetsItsReply) {
  Proposer node;
  node.SetLimit(kMiB);
  const uint64_t session = node.OpenSession();
  const Commands append = {{"APPEND", "a", std::string(600'000, 'x')}};
  EXPECT_EQ(node.Once(session, 1, append), ":600000\r\n");
  EXPECT_EQ(node.Once(session, 2, append), kRefused);
  EXPECT_EQ(node.Once(session, 1, append), ":600000\r\n");
  bool depends = true;
  EXPECT_EQ(node.database.MostGrowth(node.Encode(append, session, 1), &depends), 0u);
  // The first reply is whole, though it is too long to store.
  EXPECT_GT(node.Once(session, 2, {{"GETDEL", "a"}}).size(), 600'000u);
  EXPECT_TRUE(node.Once(session, 2, {{"GETDEL", "a"}}).starts_with("-OUTDATED "));
  EXPECT_EQ(node.Once(session, 1, append), ":600000\r\n");
}

TEST(MemoryLimit, SessionsTakeAtMostAnEighth) {
  Proposer node;
  node.Run({"SETRANGE", "a", "30000", "x"});
  const auto fill = [&node] {
    for (int i = 0; i < 500; ++i) {
      const uint64_t session = node.OpenSession();
      const std::string reply = node.Once(session, 1, {{"GETEX", "a"}});
      ASSERT_GT(reply.size(), 30'000u);
      ASSERT_EQ(node.Once(session, 1, {{"GETEX", "a"}}), reply);
    }
  };
  fill();
  EXPECT_GT(node.database.used_bytes(), 10 * kMiB);
  node.SetLimit(kMiB);
  EXPECT_LT(node.database.used_bytes(), kMiB / 4);
  fill();
  node.Run({"FLUSHALL"});
  EXPECT_LE(node.database.used_bytes(), kMiB / 8);
}

TEST(MemoryLimit, TheTableFollowsTheMembersAndOnlyItNeedsANewSnapshotVersion) {
  Proposer node;
  node.Run({"SET", "a", "1"});
  const std::string plain = StateOf(node.database);
  node.Apply(EncodeMemoryLimits({{1, 500}, {2, 0}, {3, 900}}));
  EXPECT_EQ(StateOf(node.database),
            std::string("\2\12\2\3\1\xf4\3\2\0\3\x84\7", 12) + plain.substr(1));
  Database restored(0);
  ASSERT_TRUE(CopyBySnapshot(&node.database, &restored).ok());
  EXPECT_EQ(restored.memory_limits().size(), 3u);
  node.database.KeepLimitsOf(std::vector<uint64_t>{2, 3});
  EXPECT_EQ(node.database.memory_limits(), (MemoryLimits{{2, 0}, {3, 900}}));
  EXPECT_EQ(node.database.memory_limit(), 0u);
  node.database.KeepLimitsOf(std::vector<uint64_t>{3});
  EXPECT_EQ(node.database.memory_limit(), 900u);
  node.database.KeepLimitsOf(std::vector<uint64_t>{2, 3, 4});
  EXPECT_EQ(node.database.memory_limit(), 0u);
  EXPECT_EQ(StateOf(node.database), plain);
  Applied applied;
  EXPECT_EQ(restored.Apply(raft::Index(9), EncodeMemoryLimits({}) + "x", &applied).code(),
            raft::StatusCode::kMalformed);
  EXPECT_EQ(restored.memory_limits().size(), 3u);
}

// The formula is a part of what entries mean.
TEST(MemoryLimit, KeepsItsFormula) {
  Proposer node;
  node.Exec({{"SET", "a", std::string(100, 'x')},
             {"HSET", "h", "f", std::string(16, 'x')},
             {"RPUSH", "l", "1", "2"}});
  node.Once(node.OpenSession(), 1, {{"EXPIRE", "a", "5"}});
  EXPECT_EQ(node.database.used_bytes(),
            (160 + 112) + (160 + 64 + 128 + 32) + (160 + 64 + 2 * 64) + (144 + 112u));
}

TEST(MemoryLimit, TheHeapFollowsTheCount) {
  const std::string value(1000, 'x');
  const std::vector<std::function<Commands(const std::string&)>> shapes = {
      [](const std::string& i) { return Commands{{"SET", i, "1", "EX", "1000"}}; },
      [](const std::string& i) { return Commands{{"HSET", "h", i, "1"}, {"RPUSH", "l", i}}; },
      [](const std::string& i) {
        return Commands{{"HSET", "h" + i, i, "1"}, {"RPUSH", "l" + i, i}};
      },
      [&](const std::string& i) { return Commands{{"SET", i, value}, {"APPEND", i, "x"}}; },
      [&](const std::string& i) {
        return Commands{{"SET", i, value}, {"SETRANGE", i, "1000", "x"}};
      },
      [&](const std::string&) { return Commands{{"APPEND", "a", value.substr(0, 140)}}; },
      [&](const std::string& i) { return Commands{{"SET", i, value}, {"SET", i, "1"}}; },
      [&](const std::string& i) {
        return Commands{{"SET", i, "1." + std::string(1000, '0')}, {"INCRBYFLOAT", i, "1"}};
      },
      [&](const std::string& i) {
        return Commands{{"HSET", "h", i, value}, {"HSET", "h", i, "1"}};
      },
      [&](const std::string&) { return Commands{{"RPUSH", "l", value}, {"LSET", "l", "-1", "1"}}; },
      [](const std::string&) { return Commands{{"RAFT.SESSION"}}; },
      // Nothing calls Tidy here.
      [](const std::string& i) {
        return Commands{{"RPUSH", "l", i},
                        {"COPY", "l", i.size() == 4 && i.ends_with("00") ? "m" : "l", "REPLACE"}};
      },
  };
  for (size_t shape = 0; shape < shapes.size(); ++shape) {
    SCOPED_TRACE(shape);
    Proposer node;
    Database restored(0);
    const auto expect_near = [](size_t heap, uint64_t count) {
      EXPECT_LT(heap, count + count / 7 + 20'000);
      EXPECT_GT(heap, count / 3);
    };
    const size_t empty = UsedMemory();
    for (int i = 0; i < 4000; ++i) node.Exec(shapes[shape](std::to_string(i)));
    expect_near(UsedMemory() - empty, node.database.used_bytes());
    const size_t before = UsedMemory();
    ASSERT_TRUE(CopyBySnapshot(&node.database, &restored).ok());
    expect_near(UsedMemory() - before, restored.used_bytes());
  }
}

TEST(MemoryLimit, DeletedDataIsFreedInSlicesOrAsFastAsCommandsAllocate) {
  Proposer node;
  const size_t empty = UsedMemory();
  const auto fill = [&node] {
    for (int i = 0; i < 30'000; ++i)
      node.Exec({{"SET", std::to_string(i), "1"},
                 {"RPUSH", "l", "1"},
                 {"HSET", "h", std::to_string(i), "1"}});
  };
  fill();
  const size_t full = UsedMemory() - empty;
  node.Run({"FLUSHALL"});
  EXPECT_GT(UsedMemory() - empty, full - full / 10);
  fill();
  EXPECT_LT(UsedMemory() - empty, full + full / 10);
  node.Exec({{"DEL", "l"}, {"PEXPIRE", "h", "1"}});
  ++node.now_ms;
  node.Run({"FLUSHALL"});
  int slices = 0;
  while (node.database.Tidy()) ++slices;
  EXPECT_GT(slices, 5);
  EXPECT_LT(UsedMemory() - empty, 20'000u);
}

TEST(ReplyLimit, CutsAnyLongReplyButNotThatOfAWrite) {
  Proposer node;
  Arguments push(1002, "x");
  push[0] = "RPUSH";
  node.Run(push);
  node.Run({"SETRANGE", "a", "4999", "x"});
  node.database.set_max_reply_bytes(1000);
  for (const Arguments& read : Commands{{"GET", "a"}, {"LPOS", "x", "x", "COUNT", "0"}}) {
    EXPECT_TRUE(node.Run(read).starts_with("-ERR the reply is left out"));
    EXPECT_TRUE(
        node.database.Read(0, node.Encode({read})).reply.starts_with("-ERR the reply is left out"));
  }
  // What was built of a reply is freed.
  EXPECT_LT(node.Run({"LRANGE", "x", "0", "-1"}).capacity(), 500u);
  EXPECT_GT(node.Run({"GETEX", "a"}).size(), 5000u);
  EXPECT_TRUE(node.Exec({{"GETDEL", "a"}, {"EXISTS", "a"}}).ends_with("x\r\n:0\r\n"));
}

TEST(ReplyLimit, IsRaisedForTheWritesOfATransactionIfTheNodeHasRoom) {
  Proposer node;
  node.Run({"SET", "a", std::string(5000, 'x')});
  node.database.set_max_reply_bytes(1000);
  const auto reply = [&node] { return node.Exec({{"GETEX", "a"}, {"GETEX", "a"}}); };
  EXPECT_TRUE(reply().contains("-ERR"));
  node.database.set_raise_reply_limit([] { return size_t{20'000}; });
  EXPECT_FALSE(reply().contains("-ERR"));
}

TEST(ReplyLimit, LeavesReadsWithoutRoomForLater) {
  Proposer node;
  node.Run({"MSET", "short", "1", "long", std::string(5000, 'x')});
  std::string reads = node.Encode({{"GET", "short"}});
  EncodeCommand(Arguments{"GET", "long"}, &reads);
  EncodeCommand(Arguments{"GET", "short"}, &reads);
  const Result first = node.database.Read(0, reads, 1000);
  EXPECT_EQ(first.reply, "$1\r\n1\r\n");
  EXPECT_EQ(first.rest_size, 2u);
  EXPECT_EQ(first.reply + node.database.Read(0, first.rest).reply,
            node.database.Read(0, reads).reply);
  const std::string transaction = node.Encode({{"GET", "short"}, {"GET", "long"}});
  const Result whole = node.database.Read(0, transaction, 1000);
  EXPECT_EQ(whole.reply, "");
  EXPECT_EQ(whole.rest, transaction);
  EXPECT_EQ(whole.rest_size, 1u);
}

TEST(ReplyLimit, APopThatIsTooLongToAnswerRemovesNothing) {
  Proposer node;
  node.database.set_max_memory(100 * kMiB);
  node.database.set_max_reply_bytes(kMiB);
  node.SetLimit(100 * kMiB);
  for (int i = 0; i < 70; ++i) node.Run({"RPUSH", "l", std::string(kMiB, 'x')});
  EXPECT_TRUE(node.Run({"LPOP", "l", "70"}).starts_with("-ERR nothing was removed"));
  EXPECT_GT(node.Run({"LPOP", "l", "2"}).size(), 2 * kMiB);
  const std::string reply = node.Exec({{"LPOP", "l", "70"}, {"LLEN", "l"}});
  EXPECT_TRUE(reply.starts_with("*2\r\n-ERR nothing was removed")) << reply.substr(0, 100);
  EXPECT_TRUE(reply.ends_with("\r\n:68\r\n"));
}

TEST(ReplyLimit, APopLosesNothingBeforeTheLimitsAreKnown) {
  Proposer node;
  node.database.set_max_memory(100 * kMiB);
  node.database.set_max_reply_bytes(kMiB);
  for (int i = 0; i < 70; ++i) node.Run({"RPUSH", "l", std::string(kMiB, 'x')});
  EXPECT_GT(node.Run({"LPOP", "l", "70"}).size(), 70 * kMiB);
}

TEST(MemoryLimit, CountsAKeyThatATransactionMayFailToTake) {
  for (const char* const first : {"GETDEL", "LPOP"}) {
    Proposer node;
    node.SetLimit(64 * kMiB);
    node.Run({first[0] == 'G' ? "SET" : "RPUSH", "a", std::string(17 * kMiB, 'x')});
    node.Run({"SETRANGE", "k", std::to_string(20 * kMiB), "x"});
    EXPECT_TRUE(node.Exec({{first, "a"},
                           {"GETDEL", "k"},
                           {"COPY", "k", "1"},
                           {"COPY", "k", "2"},
                           {"COPY", "k", "3"}}) == kRefused);
  }
}

TEST(ReplyLimit, ATransactionReturnsAllThatItRemoves) {
  const std::string value(4 * kMiB, '#');
  for (const Arguments& form :
       Commands{{"GETDEL"}, {"GETSET", ""}, {"SET", "", "GET"}, {"LPOP"}, {"RPOP", "2"}}) {
    SCOPED_TRACE(form[0]);
    Proposer node;
    Database follower(0);
    node.database.set_max_memory(100 * kMiB);
    node.database.set_max_reply_bytes(kMiB);
    const auto apply = [&](const std::string& entry) {
      std::string reply = node.Apply(entry);
      node.ApplyTo(&follower, entry);
      return reply;
    };
    apply(EncodeMemoryLimits({{1, 100 * kMiB}}));
    Commands removing;
    for (const char* const key : {"a", "b", "c", "d", "e", "f", "g"}) {
      apply(node.Encode({{form[0].ends_with("POP") ? "RPUSH" : "SET", key, value}}));
      removing.push_back(form);
      removing.back().insert(removing.back().begin() + 1, key);
    }
    const std::string reply = apply(node.Encode(removing));
    const uint64_t left = node.database.used_bytes() / value.size();
    EXPECT_GE(left, 2u);
    EXPECT_LE(left, 3u);
    EXPECT_EQ(reply.size() / value.size(), removing.size() - left);
    EXPECT_NE(reply.find("-ERR nothing was removed"), std::string::npos);
    EXPECT_EQ(follower.used_bytes(), node.database.used_bytes());
  }
}

TEST(ReplyLimit, TheErrorsOfALongTransactionTakeLittleMoreThanItsCommands) {
  Proposer node;
  node.Exec({{"SET", "a", std::string(100, 'x')}, {"RPUSH", "l", "1"}});
  node.database.set_max_reply_bytes(10'000);
  for (const auto& [command, last] : std::vector<std::pair<Arguments, std::string>>{
           {{"GET", "a"}, "\n-ERR reply left out\r\n"},
           {{"GETEX", "a"}, "\n-ERR executed; reply left out\r\n"},
           {{"GET", "l"}, "\n-WRONGTYPE\r\n"}}) {
    const std::string entry = node.Encode(Commands(10'000, command));
    const std::string reply = node.Apply(entry);
    EXPECT_LT(reply.size(), 4 * entry.size());
    EXPECT_TRUE(reply.ends_with(last)) << last;
  }
  // Short replies need room too.
  const std::string reads = node.Encode(Commands(100, {"GET", "l"}));
  EXPECT_EQ(node.database.Read(0, reads, 1000).rest, reads);
  EXPECT_EQ(node.database.Read(0, reads, 9000).rest, "");
}

}  // namespace
}  // namespace redis
