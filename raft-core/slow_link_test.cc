// Adaptive flow control, and messages that take longer than an election timeout to arrive.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "raft-core/message_codec.h"
#include "raft-core/send_window.h"
#include "raft-core/testing/cluster.h"

namespace raft {
namespace {

using testing::Cluster;

// Keeps the window full on a link with the given speed and round-trip time. Returns the latency.
uint64_t Saturate(SendWindow* window, uint64_t bytes_per_tick, uint64_t round_trip_ticks) {
  uint64_t latency = 0;
  for (int i = 0; i < 60; ++i) {
    latency = std::max(round_trip_ticks, window->limit() / bytes_per_tick);
    window->Acknowledged(window->limit(), latency);
  }
  return latency;
}

TEST(SendWindow, FillsTheLinkAndKeepsItsQueueShort) {
  for (const uint64_t bytes_per_tick : {6'000u, 100'000u, 10'000'000u}) {
    for (const uint64_t round_trip_ticks : {1u, 4u}) {
      SendWindow window(10);
      EXPECT_LE(Saturate(&window, bytes_per_tick, round_trip_ticks), round_trip_ticks + 3);
      EXPECT_GE(window.limit(), bytes_per_tick * round_trip_ticks);
    }
  }
}

TEST(SendWindow, ShrinksWhenTheLinkBecomesSlow) {
  SendWindow window(10);
  Saturate(&window, 10'000'000, 0);
  EXPECT_LE(Saturate(&window, 12'500, 0), 3u);
}

TEST(SendWindow, RecoversWhenOnlyTheLatencyHasGrown) {
  SendWindow window(10);
  Saturate(&window, 1'000'000, 0);
  Saturate(&window, 1'000'000, 6);
  EXPECT_GE(window.limit(), 6'000'000u);
}

// A busy node answers late, however little it was sent.
TEST(SendWindow, DoesNotStayAtOneLargeEntryWhenAllAnswersAreLate) {
  constexpr uint64_t kEntryBytes = 100'000;
  SendWindow window(10);
  window.Acknowledged(10, 0);
  for (int round = 0; round < 20; ++round) {
    window.Acknowledged((window.limit() / kEntryBytes + 1) * kEntryBytes, 5);
  }
  EXPECT_GT(window.limit(), 10 * kEntryBytes);
}

TEST(SendWindow, RestartsAfterAnIdlePeriod) {
  SendWindow window(10);
  Saturate(&window, 1'000'000, 0);
  for (int i = 0; i < 10; ++i) window.Tick();
  EXPECT_GT(window.limit(), 1'000'000u);
  for (int i = 0; i < 10; ++i) window.Tick();
  EXPECT_EQ(window.limit(), SendWindow::kMinBytes);
}

class SlowLink : public ::testing::Test {
 protected:
  SlowLink() { cluster_.Elect(1); }

  // The first bytes of a message, as the receiver decodes them.
  static Message Header(MessageType type, uint64_t from, uint64_t to, Term term) {
    Message message;
    message.type = type;
    message.from = NodeId(from);
    message.to = NodeId(to);
    message.term = term;
    std::string bytes;
    EncodeMessage(message, &bytes);
    EXPECT_FALSE(DecodeMessageHeader(bytes.substr(0, 5), &message).ok());
    EXPECT_TRUE(DecodeMessageHeader(bytes.substr(0, 6), &message).ok());
    return message;
  }

  Cluster cluster_{2, [](Config* config) {
                     config->check_quorum = true;
                     config->pre_vote = true;
                     config->adaptive_flow_control = true;
                   }};
};

TEST_F(SlowLink, ABurstIsSentOneWindowAtATime) {
  const std::vector<Bytes> batch(1000, Bytes(std::string(1000, 'x')));
  ASSERT_TRUE(cluster_.node(1).ProposeBatch(batch).ok());
  cluster_.Work(1);
  uint64_t bytes = 0;
  for (const Message& message : cluster_.network()) bytes += PayloadSize(message.entries);
  EXPECT_LE(bytes, 2 * SendWindow::kMinBytes);
  cluster_.Settle();
  EXPECT_EQ(cluster_.applied(2).size(), batch.size());
}

TEST_F(SlowLink, ProbesDoNotRepeatALargeEntry) {
  cluster_.Isolate(2);
  ASSERT_TRUE(cluster_.Propose(1, std::string(100'000, 'x')).ok());
  cluster_.node(1).ReportUnreachable(NodeId(2));
  cluster_.Heal();
  cluster_.Tick(1, 5);
  int copies = 0;
  for (cluster_.Work(1); !cluster_.network().empty(); cluster_.Work(1), cluster_.Work(2)) {
    copies += cluster_.network().front().entries.empty() ? 0 : 1;
    ASSERT_TRUE(cluster_.DeliverAt(0).ok());
  }
  EXPECT_EQ(copies, 1);
  EXPECT_EQ(cluster_.applied(2).size(), 1u);
}

TEST_F(SlowLink, AnIncompleteAppendKeepsTheLeaderButConfirmsNoRead) {
  const Term term = cluster_.node(1).term();
  cluster_.Cut(1, 2);
  cluster_.node(1).ReadIndex(Bytes("read"));
  for (int i = 0; i < 50; ++i) {
    cluster_.node(2).ReportReceiving(Header(MessageType::kApp, 1, 2, term));
    cluster_.RunTicks(1);
    ASSERT_EQ(cluster_.node(2).leader(), NodeId(1));
    ASSERT_EQ(cluster_.Leader(), 1);
  }
  EXPECT_TRUE(cluster_.reads(1).empty());
}

TEST_F(SlowLink, AnIncompleteProposalCountsForTheQuorumCheck) {
  cluster_.Cut(2, 1);
  for (int i = 0; i < 50; ++i) {
    cluster_.node(1).ReportReceiving(Header(MessageType::kProp, 2, 1, Term()));
    cluster_.RunTicks(1);
  }
  EXPECT_EQ(cluster_.Leader(), 1);
}

TEST_F(SlowLink, AnIncompleteMessageOfAnotherTermIsIgnored) {
  const Term term = cluster_.node(1).term();
  cluster_.Cut(1, 2);
  for (int i = 0; i < 50; ++i) {
    cluster_.node(2).ReportReceiving(Header(MessageType::kApp, 1, 2, Term(term.value() - 1)));
    cluster_.node(2).ReportReceiving(Header(MessageType::kApp, 1, 2, term.Next()));
    cluster_.RunTicks(1);
  }
  EXPECT_EQ(cluster_.Leader(), 0);
  EXPECT_EQ(cluster_.node(2).term(), term);
}

}  // namespace
}  // namespace raft
