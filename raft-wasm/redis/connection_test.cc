#include "raft-wasm/redis/connection.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "raft-wasm/redis/memory.h"
#include "raft-wasm/redis/testing/lone_node.h"

namespace redis {
namespace {

using Kind = Action::Kind;
using testing::LoneNode;

TEST(Connection, RepliesInOrderWhateverIsDoneFirst) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("SET a 1\r\nPING\r\nINCR a\r\nGET a\r\nSET a 5\r\nGET a\r\n");
  std::vector<Action> actions;
  for (Action action = client.Next(0); action.kind != Kind::kNone; action = client.Next(0)) {
    actions.push_back(action);
  }
  // All at once. What is read between writes goes through the log with them.
  ASSERT_EQ(actions.size(), 5u);
  std::vector<Result> results;
  for (const Action& action : actions) {
    EXPECT_EQ(action.kind, Kind::kWrite);
    results.push_back(node.Do(action));
  }
  for (size_t i = actions.size(); i-- > 1;) client.Complete(actions[i].ticket, results[i]);
  EXPECT_EQ(client.output(), "");
  client.Complete(actions[0].ticket, results[0]);
  EXPECT_EQ(client.output(), "+OK\r\n+PONG\r\n:2\r\n$1\r\n2\r\n+OK\r\n$1\r\n5\r\n");
}

TEST(Connection, ReadsTogetherAndWaitsForThem) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("GET a\r\nGET b\r\nSET a 1\r\n");
  const Action read = client.Next(0);
  ASSERT_EQ(read.kind, Kind::kRead);
  EXPECT_FALSE(read.stale);
  EXPECT_EQ(client.Next(0).kind, Kind::kNone);
  EXPECT_FALSE(client.WantsInput());
  client.Complete(read.ticket, node.Do(read));
  EXPECT_EQ(client.Next(0).kind, Kind::kWrite);
  EXPECT_EQ(client.output(), "$-1\r\n$-1\r\n");
}

// Otherwise the reply to each later request would be taken for that of one before it.
TEST(Connection, AnswersEachOfTheReadsThatFailTogether) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("GET a\r\nGET b\r\nMGET a b\r\nSET a 1\r\n");
  const Action read = client.Next(0);
  ASSERT_EQ(read.kind, Kind::kRead);
  Result failed;
  failed.error = "TRYAGAIN nobody leads";
  client.Complete(read.ticket, failed);
  EXPECT_EQ(
      node.Serve(&client),
      "-TRYAGAIN nobody leads\r\n-TRYAGAIN nobody leads\r\n-TRYAGAIN nobody leads\r\n+OK\r\n");
}

TEST(Connection, WatchedKeysAreCheckedWhenTheTransactionIsApplied) {
  LoneNode node;
  Connection client(&node.context);
  ConnectionContext elsewhere;
  Connection other(&elsewhere);
  for (const std::string change : {"", "SET b 1\r\n", "SET a 1\r\n"}) {
    EXPECT_EQ(node.Ask(&client, "WATCH a"), "+OK\r\n");
    EXPECT_EQ(node.Ask(&client, "MULTI\r\nINCR a\r\nDEL a"), "+OK\r\n+QUEUED\r\n+QUEUED\r\n");
    client.Receive("EXEC\r\n");
    const Action transaction = client.Next(0);
    ASSERT_EQ(transaction.kind, Kind::kWrite);
    // It is on its way when another node's write is applied.
    other.Receive(change);
    if (!change.empty()) node.Do(other.Next(0));
    client.Complete(transaction.ticket, node.Do(transaction));
    EXPECT_EQ(LoneNode::TakeOutput(&client),
              change == "SET a 1\r\n" ? "*-1\r\n" : "*2\r\n:1\r\n:1\r\n");
  }
}

TEST(Connection, ExecutesNoTransactionWithoutAllOfItsCommands) {
  LoneNode node;
  Connection client(&node.context);
  for (const std::string refused :
       {"RAFT.ONCE 1 2 SET b 1", "RAFT.ONCE 1 x SET b 1", "RAFT.ONCE 1 2", "NOSUCH", "GET"}) {
    const std::string replies =
        node.Ask(&client, "MULTI\r\nSET a 1\r\n" + refused + "\r\nEXEC\r\nEXISTS a");
    EXPECT_TRUE(
        replies.ends_with("-EXECABORT Transaction discarded because of previous errors."
                          "\r\n:0\r\n"))
        << refused << ": " << replies;
  }
}

TEST(Connection, AnswersErrorsInTheirPlaceAndGoesOn) {
  LoneNode node;
  node.context.max_entry_bytes = 100;
  Connection client(&node.context);
  client.Receive("GET a\r\n" + EncodeRequest({"SET", "a", std::string(200, 'x')}) +
                 "GET b\r\nSET a 1\r\nNOSUCH x\r\nGET\r\nINCR a\r\n");
  const std::string replies = node.Serve(&client);
  EXPECT_EQ(replies,
            "$-1\r\n"
            "-ERR the request is larger than 100 bytes, which is this server's limit\r\n"
            "$-1\r\n+OK\r\n"
            "-ERR unknown command 'NOSUCH', with args beginning with: 'x' \r\n"
            "-ERR wrong number of arguments for 'get' command\r\n:2\r\n");
}

TEST(Connection, AnswersOnceWhenAWatchedKeyHasChanged) {
  LoneNode node;
  Connection client(&node.context);
  Connection other(&node.context);
  EXPECT_EQ(node.Ask(&client, "WATCH a"), "+OK\r\n");
  node.Ask(&other, "SET a 1");
  EXPECT_EQ(node.Ask(&client, "MULTI\r\nGET a\r\nEXEC\r\nPING"),
            "+OK\r\n+QUEUED\r\n*-1\r\n+PONG\r\n");
}

TEST(Connection, ClosesAfterAProtocolErrorOrQuit) {
  for (const std::string last : {"*1\r\n:5\r\n", "QUIT\r\n"}) {
    LoneNode node;
    Connection client(&node.context);
    client.Receive("SET a 1\r\n" + last + "SET a 2\r\n");
    const Action write = client.Next(0);
    EXPECT_EQ(client.Next(0).kind, Kind::kNone);
    client.Complete(write.ticket, node.Do(write));
    EXPECT_EQ(client.Next(0).kind, Kind::kClose);
    EXPECT_EQ(client.output(), last == "QUIT\r\n"
                                   ? "+OK\r\n+OK\r\n"
                                   : "+OK\r\n-ERR Protocol error: expected '$', got ':'\r\n");
  }
}

TEST(Connection, DoesNotServeThoseWhoDoNotRead) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive(EncodeRequest({"SET", "a", std::string(600'000, 'x')}));
  node.Serve(&client);
  client.Receive("GET a\r\nPING\r\nGET a\r\nPING\r\nGET a\r\nPING\r\n");
  size_t reads = 0;
  for (Action read; (read = client.Next(0)).kind == Kind::kRead; ++reads) {
    client.Complete(read.ticket, node.Do(read));
  }
  EXPECT_EQ(reads, 2u);
  EXPECT_FALSE(client.WantsInput());
  client.Sent(client.output().size());
  EXPECT_EQ(client.Next(0).kind, Kind::kRead);
}

TEST(Connection, HoldsFewRepliesForAnUnauthenticatedClient) {
  LoneNode node;
  node.context.password = "sesame";
  Connection client(&node.context);
  std::string pings;
  std::string expected;
  for (int i = 0; i < 1000; ++i) {
    pings += "PING\r\n";
    expected += "-NOAUTH Authentication required.\r\n";
  }
  client.Receive(pings + "AUTH sesame\r\n");
  std::string output;
  while (client.Next(0).kind == Kind::kNone && !client.output().empty()) {
    ASSERT_LT(client.output().size(), 2048U);
    output += LoneNode::TakeOutput(&client);
  }
  EXPECT_EQ(output, expected + "+OK\r\n");
  client.Receive(pings);
  client.Next(0);
  EXPECT_EQ(client.output().size(), 1000 * std::string("+PONG\r\n").size());
}

TEST(Connection, ReadsNoMoreThanTheClientTakes) {
  LoneNode node;
  Connection client(&node.context);
  const std::string value(600'000, 'x');
  client.Receive(EncodeRequest({"SET", "a", value}));
  node.Serve(&client);
  client.Receive("GET a\r\nGET a\r\nGET a\r\nGET a\r\nGET a\r\n*1\r\n:5\r\n");
  size_t reads = 0;
  std::string output;
  for (Action read; (read = client.Next(0)).kind == Kind::kRead; ++reads) {
    client.Complete(read.ticket, node.Do(read));
    EXPECT_LT(client.output().size(), 3 * value.size());
    EXPECT_EQ(client.Next(0).kind, reads < 2 ? Kind::kNone : Kind::kClose);
    output += LoneNode::TakeOutput(&client);
  }
  EXPECT_EQ(reads, 3u);
  EXPECT_EQ(client.Next(0).kind, Kind::kClose);
  std::string expected;
  for (int i = 0; i < 5; ++i) AppendBulkString(value, &expected);
  expected += "-ERR Protocol error: expected '$', got ':'\r\n";
  EXPECT_TRUE(output == expected) << output.size();
}

// There may be thousands of connections that were busy once.
TEST(Connection, KeepsNoMemoryOfWhatIsOver) {
  constexpr size_t kSize = 10 << 20;
  LoneNode node;
  Connection client(&node.context);
  client.Receive(EncodeRequest({"SET", "a", std::string(kSize, 'x')}));
  node.Serve(&client);
  const size_t before = UsedMemory();
  EXPECT_GT(node.Ask(&client, "GET a").size(), kSize);
  EXPECT_LT(UsedMemory(), before + kSize / 10);
  for (const std::string last : {"DISCARD", "RESET"}) {
    node.Ask(&client, "MULTI");
    client.Receive(EncodeRequest({"SET", "a", std::string(kSize, 'y')}));
    node.Serve(&client);
    EXPECT_GT(UsedMemory(), before + kSize);
    node.Ask(&client, last);
    EXPECT_LT(UsedMemory(), before + kSize / 10);
  }
}

TEST(Connection, HoldsHardlyAnyMemoryWhileItIsIdle) {
  LoneNode node;
  Connection client(&node.context);
  std::string pipeline;
  for (int i = 0; i < 1000; ++i) pipeline += "SET a " + std::string(100, 'x') + "\r\nGET a\r\n";
  Connection earlier(&node.context);
  node.Ask(&earlier, pipeline);
  const size_t before = UsedMemory();
  client.Receive(pipeline);
  std::vector<Action> actions;
  for (Action action; (action = client.Next(0)).kind == Kind::kWrite;) actions.push_back(action);
  for (const Action& action : std::exchange(actions, {}))
    client.Complete(action.ticket, node.Do(action));
  node.Serve(&client);
  EXPECT_LT(client.memory(), 1024U);
  EXPECT_LT(UsedMemory(), before + 1024);
}

TEST(Connection, CountsWhatItHolds) {
  constexpr size_t kSize = 1'000'000;
  const std::string large(kSize, 'x');
  std::string tiny = "*1000000\r\n";
  for (int i = 0; i < 100'000; ++i) tiny += "$1\r\nx\r\n";
  for (const std::string& input :
       {EncodeRequest({"SET", "a", large}).substr(0, kSize / 2), tiny,
        EncodeRequest({"ECHO", large}), "MULTI\r\n" + EncodeRequest({"SET", "a", large}),
        EncodeRequest({"WATCH", large}), EncodeRequest({"CLIENT", "SETNAME", large}),
        EncodeRequest({"CLIENT", "SETINFO", "LIB-VER", large}),
        "DEL a\r\n" + EncodeRequest({"INFO", large})}) {
    LoneNode node;
    Connection client(&node.context);
    const size_t before = UsedMemory();
    client.Receive(input);
    for (Action action; (action = client.Next(0)).kind != Kind::kNone;) {
      if (action.kind == Kind::kRead) client.Complete(action.ticket, node.Do(action));
    }
    EXPECT_GE(client.memory(), kSize) << input.substr(0, 30);
    EXPECT_GE(client.memory() + kSize / 10, UsedMemory() - before) << input.substr(0, 30);
  }
}

TEST(Connection, TakesMemoryForAnArgumentOnlyWhenThereIsRoom) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("*2\r\n$4\r\nECHO\r\n$1000000\r\n");
  client.Next(0, 900'000);
  EXPECT_GT(client.need(), 900'000U);
  EXPECT_LT(client.memory(), 1000U);
  client.Next(0, 1'000'000);
  EXPECT_EQ(client.need(), 0U);
  EXPECT_EQ(client.expected_input(), 1'000'002U);
}

TEST(Connection, ProposesAWriteOnlyWithRoomForItsReply) {
  LoneNode node;
  Connection client(&node.context);
  const std::string session = node.Ask(&client, "RAFT.SESSION").substr(1);
  const std::string once = "RAFT.ONCE " + session.substr(0, session.size() - 2) + " 1 LPOP a";
  node.Ask(&client, "RPUSH a first second");
  node.context.ExpectReply(1'000'000);
  client.Receive(once + "\r\n");
  EXPECT_EQ(client.Next(0, 1000).kind, Kind::kNone);
  EXPECT_EQ(client.need(), 1'000'000U);
  // It has kept its number in the session.
  EXPECT_EQ(node.Ask(&client, once), "$5\r\nfirst\r\n$5\r\nfirst\r\n");
  EXPECT_LT(node.context.expected_reply_bytes, 1'000'000U);
}

TEST(Connection, WatchesNoMoreKeysThanItHasMemoryFor) {
  LoneNode node;
  node.context.max_entry_bytes = 10'000;
  Connection client(&node.context);
  std::string keys;
  for (int i = 0; i < 200; ++i) keys += " " + std::to_string(i);
  EXPECT_EQ(node.Ask(&client, "WATCH" + keys), "+OK\r\n");
  EXPECT_TRUE(node.Ask(&client, "WATCH x").starts_with("-ERR "));
  EXPECT_EQ(node.Ask(&client, "UNWATCH\r\nWATCH x"), "+OK\r\n+OK\r\n");
}

TEST(Connection, PutsFewReadsInTheLogAtOneTime) {
  LoneNode node;
  Connection client(&node.context);
  std::string input = "SET a 1\r\n";
  for (int i = 0; i < 100; ++i) input += "GET a\r\n";
  client.Receive(input);
  std::vector<Action> actions;
  for (Action action; (action = client.Next(0)).kind == Kind::kWrite;) actions.push_back(action);
  EXPECT_EQ(actions.size(), 65u);
  for (const Action& action : actions) client.Complete(action.ticket, node.Do(action));
  // Nothing is before the others.
  const Action read = client.Next(0);
  EXPECT_EQ(read.kind, Kind::kRead);
  client.Complete(read.ticket, node.Do(read));
  EXPECT_EQ(client.output().size(), 5 + 100 * 7u);
}

TEST(Connection, EndsWhenTooMuchIsToBeRead) {
  LoneNode node;
  node.context.max_reply_bytes = 1000;
  Connection client(&node.context);
  client.Receive(EncodeRequest({"SET", "a", std::string(600, 'x')}) +
                 "SET b 1\r\nGETEX a\r\nGETEX a\r\nGETEX a\r\n");
  std::vector<Action> actions;
  for (Action action; (action = client.Next(0)).kind == Kind::kWrite;) actions.push_back(action);
  ASSERT_EQ(actions.size(), 5u);
  for (const Action& action : actions) client.Complete(action.ticket, node.Do(action));
  EXPECT_EQ(client.Next(0).kind, Kind::kClose);
  std::string expected = "+OK\r\n+OK\r\n";
  for (int i = 0; i < 2; ++i) AppendBulkString(std::string(600, 'x'), &expected);
  EXPECT_EQ(client.output().substr(0, expected.size()), expected);
  EXPECT_TRUE(client.output().substr(expected.size()).starts_with("-ERR more than 1000 bytes"));
}

TEST(Connection, LetsTheNodeAnswerWhatConcernsIt) {
  LoneNode node;
  Connection client(&node.context);
  client.Receive("HELLO 3\r\nSET a 1\r\nRAFT.STATUS x\r\nGET a\r\n");
  const Action write = client.Next(0);
  // It waits for the write, and the read for it.
  EXPECT_EQ(client.Next(0).kind, Kind::kNone);
  client.Complete(write.ticket, node.Do(write));
  const Action action = client.Next(0);
  ASSERT_EQ(action.kind, Kind::kNode);
  EXPECT_EQ(action.arguments, (Arguments{"RAFT.STATUS", "x"}));
  EXPECT_EQ(action.protocol, Protocol::kResp3);
  EXPECT_EQ(client.Next(0).kind, Kind::kNone);
  client.Complete(action.ticket, {"+fine\r\n", {}});
  EXPECT_EQ(client.Next(0).kind, Kind::kRead);
  EXPECT_TRUE(client.output().starts_with("%7\r\n"));
  EXPECT_TRUE(client.output().ends_with("+OK\r\n+fine\r\n"));
}

TEST(Connection, ListsOpenConnectionsWithTheirState) {
  LoneNode node;
  Connection client(&node.context);
  const auto list = [&] { return node.Ask(&client, "CLIENT LIST ID 2"); };
  {
    Connection other(&node.context, {"10.0.0.2:5000", "10.0.0.1:6379", 9, node.now_ms});
    node.now_ms += 2000;
    node.Ask(&other, "CLIENT SETNAME worker\r\nCLIENT SETINFO LIB-NAME lib\r\nREADONLY");
    EXPECT_TRUE(node.Ask(&other, "CLIENT SETINFO LIB-VER \"1\\nid=7\"").starts_with("-ERR "));
    node.Ask(&other, "MULTI\r\nSET a 1");
    node.now_ms += 3000;
    for (const char* fields :
         {"\nid=2 addr=10.0.0.2:5000 laddr=10.0.0.1:6379 fd=9 name=worker age=5 idle=3 flags=xr ",
          " multi=1 ", " cmd=set user=default redir=-1 resp=2 lib-name=lib lib-ver=\n"}) {
      EXPECT_NE(list().find(fields), std::string::npos) << list();
    }
    const std::string all = node.Ask(&client, "CLIENT LIST");
    EXPECT_NE(all.find(" cmd=client|list "), std::string::npos);
    EXPECT_NE(all.find("\nid=2 "), std::string::npos);
  }
  EXPECT_EQ(list(), "$0\r\n\r\n");
}

}  // namespace
}  // namespace redis
