// Transports that meet on the loopback interface.
#include "raft-wasm/peer/transport.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft-core/seeded_random.h"
#include "raft-wasm/net/testing/reserved_ports.h"
#include "raft-wasm/peer/authentication.h"

namespace raftd {
namespace {

using raft::Message;
using raft::NodeId;

class Lines : public raft::Logger {
 public:
  bool Enabled(raft::LogLevel) const override { return true; }
  void Write(raft::LogLevel, std::string_view line) override { text.append(line) += "\n"; }
  bool Has(std::string_view part) const { return text.find(part) != std::string::npos; }

  std::string text;
};

// A node that only sends and receives.
class Station : public TransportClient {
 public:
  Station(uint64_t id, uint64_t incarnation, uint16_t port = 0, const std::string& cluster = "test",
          const std::string& secret = "")
      : id_(id), random_(incarnation) {
    Descriptor listener;
    const raft::Status status = Listen({"127.0.0.1", port}, &listener, &port_);
    EXPECT_TRUE(status.ok()) << status.message();
    transport_.emplace(TransportOptions{cluster, id_, incarnation, 1 << 20, secret},
                       std::move(listener), this, &random_, &lines_);
  }

  void TakeMessage(const Message& message) override { received.push_back(message); }
  void TakeJoin(NodeId node, std::string_view record) override {
    joins.emplace_back(node, std::string(record));
  }

  void SendTo(uint64_t peer, uint64_t term, size_t size = 0) {
    Message message;
    message.type = raft::MessageType::kHeartbeat;
    message.from = id_;
    message.to = NodeId(peer);
    message.term = raft::Term(term);
    message.context = raft::Bytes(std::string(size, 'x'));
    transport_->Send(message);
    transport_->Flush();
  }
  void Knows(const Station& other) {
    transport_->SetAddresses(other.id_, {{"127.0.0.1", other.port_}});
  }
  bool IsConnectedTo(const Station& other) const { return transport_->IsConnected(other.id_); }

  NodeId id() const { return id_; }
  uint16_t port() const { return port_; }
  Transport& transport() { return *transport_; }
  const Lines& lines() const { return lines_; }

  std::vector<Message> received;
  std::vector<std::pair<NodeId, std::string>> joins;

 private:
  const NodeId id_;
  uint16_t port_ = 0;
  raft::SeededRandom random_;
  Lines lines_;
  std::optional<Transport> transport_;
};

// Lets time pass for the stations until the condition holds; false if it does not for very long.
bool RunUntil(const std::vector<Station*>& stations, const std::function<bool()>& condition) {
  for (int round = 0; round < 20'000; ++round) {
    if (condition()) return true;
    for (Station* const station : stations) {
      PollSet polled;
      station->transport().Watch(&polled);
      EXPECT_TRUE(polled.Wait(1).ok());
      station->transport().Handle(polled);
      station->transport().Tick();
      station->transport().Flush();
    }
  }
  return false;
}

TEST(Transport, OneConnectionServesBothDirections) {
  Station a(1, 11), b(2, 12);
  a.Knows(b);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.IsConnectedTo(b) && b.IsConnectedTo(a); }));
  a.SendTo(2, 5);
  b.SendTo(1, 6);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.received.size() + b.received.size() == 2; }));
  EXPECT_EQ(a.received[0].term, raft::Term(6));
  EXPECT_EQ(b.received[0].term, raft::Term(5));
}

TEST(Transport, NodesThatDialEachOtherKeepOneConnection) {
  Station a(1, 11), b(2, 12);
  a.Knows(b);
  b.Knows(a);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.IsConnectedTo(b) && b.IsConnectedTo(a); }));
  for (uint64_t term = 1; term <= 100; ++term) {
    a.SendTo(2, term);
    b.SendTo(1, term);
    const auto arrived = [&] {
      return !a.received.empty() && a.received.back().term.value() == term && !b.received.empty() &&
             b.received.back().term.value() == term;
    };
    if (!RunUntil({&a, &b}, arrived)) ADD_FAILURE() << "term " << term;
  }
}

TEST(Transport, CarriesLargeMessages) {
  Station a(1, 11), b(2, 12);
  b.Knows(a);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.IsConnectedTo(b) && b.IsConnectedTo(a); }));
  a.SendTo(2, 5, 20 << 20);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return !b.received.empty(); }));
  EXPECT_EQ(b.received[0].context.size(), size_t{20 << 20});
}

TEST(Transport, FindsAPeerThatWasRestarted) {
  Station a(1, 11);
  ReservedPorts ports;
  const uint16_t port = ports.Add();
  auto b = std::make_unique<Station>(2, 12, port);
  a.Knows(*b);
  ASSERT_TRUE(RunUntil({&a, b.get()}, [&] { return a.IsConnectedTo(*b); }));
  b.reset();
  ASSERT_TRUE(RunUntil({&a}, [&] { return a.lines().Has("Connection refused"); }));
  EXPECT_FALSE(a.transport().IsConnected(NodeId(2)));
  EXPECT_TRUE(a.transport().TakeUnreachable().contains(NodeId(2)));
  b = std::make_unique<Station>(2, 13, port);
  ASSERT_TRUE(RunUntil({&a, b.get()}, [&] { return a.IsConnectedTo(*b); }));
  EXPECT_TRUE(a.lines().Has("node 2 is reachable"));
}

TEST(Transport, TriesAllAddressesOfAPeer) {
  Station a(1, 11), b(2, 12), gone(3, 13);
  const uint16_t nobody = gone.port();
  a.transport().SetAddresses(NodeId(2), {{"127.0.0.1", nobody}, {"127.0.0.1", b.port()}});
  ASSERT_TRUE(RunUntil({&a, &b, &gone}, [&] { return a.IsConnectedTo(b); }));
  EXPECT_TRUE(a.lines().Has("node 2 was expected at this address, and node 3 is there"))
      << a.lines().text;
}

TEST(Transport, RefusesOtherClustersAndSaysSoToBoth) {
  Station a(1, 11), b(2, 12, 0, "other");
  a.Knows(b);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.lines().Has("refused the connection"); }));
  EXPECT_FALSE(a.IsConnectedTo(b));
  EXPECT_FALSE(b.IsConnectedTo(a));
  EXPECT_TRUE(a.lines().Has("other")) << a.lines().text;
  EXPECT_TRUE(b.lines().Has("test")) << b.lines().text;
}

// A peer that was stopped takes connections, but nothing else.
TEST(Transport, GivesUpPeersThatDoNotAnswer) {
  Station a(1, 11), b(2, 12);
  a.Knows(b);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.IsConnectedTo(b) && b.IsConnectedTo(a); }));
  ASSERT_TRUE(RunUntil({&a}, [&] { return !a.IsConnectedTo(b); }));
  EXPECT_TRUE(a.lines().Has("does not answer")) << a.lines().text;
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.IsConnectedTo(b) && b.IsConnectedTo(a); }));
}

// What a slow peer does not take costs no more memory than that.
TEST(Transport, DropsWhatASlowPeerDoesNotTake) {
  Station a(1, 11), b(2, 12);
  a.Knows(b);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.IsConnectedTo(b) && b.IsConnectedTo(a); }));
  a.transport().TakeUnreachable();
  int sent = 0;
  while (!a.transport().TakeUnreachable().contains(NodeId(2))) {
    a.SendTo(2, 1, 1 << 20);
    ASSERT_LT(++sent, 1000);
  }
  ASSERT_TRUE(
      RunUntil({&a, &b}, [&] { return b.received.size() == static_cast<size_t>(sent) - 1; }));
}

TEST(Transport, StrangersMakeRoomForEachOther) {
  Station a(1, 11), b(2, 12);
  std::vector<SocketAddress> addresses;
  ASSERT_TRUE(Resolve({"127.0.0.1", a.port()}, &addresses).ok());
  std::vector<Descriptor> silent(200);
  for (Descriptor& socket : silent) ASSERT_TRUE(Connect(addresses[0], &socket).ok());
  b.Knows(a);
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return b.IsConnectedTo(a); }));
}

TEST(Transport, PassesOnRequestsToJoin) {
  Station a(1, 11), joining(4, 14);
  joining.transport().SetAddresses(raft::kNoNode, {{"127.0.0.1", a.port()}});
  ASSERT_TRUE(RunUntil({&a, &joining}, [&] { return joining.IsConnectedTo(a); }));
  joining.transport().SendJoin(raft::kNoNode, "record");
  ASSERT_TRUE(RunUntil({&a, &joining}, [&] { return !a.joins.empty(); }));
  EXPECT_EQ(a.joins[0], (std::pair<NodeId, std::string>(4, "record")));
}

// The first one may know no leader, and drop the request every time.
TEST(Transport, AsksAnotherPeerToJoinEachTime) {
  Station a(1, 11), b(2, 12), joining(3, 13);
  joining.Knows(a);
  joining.Knows(b);
  ASSERT_TRUE(RunUntil({&a, &b, &joining},
                       [&] { return joining.IsConnectedTo(a) && joining.IsConnectedTo(b); }));
  for (int i = 0; i < 2; ++i) joining.transport().SendJoin(raft::kNoNode, "record");
  ASSERT_TRUE(RunUntil({&a, &b, &joining}, [&] { return a.joins.size() + b.joins.size() == 2; }));
  EXPECT_EQ(a.joins.size(), 1u);
  EXPECT_EQ(b.joins.size(), 1u);
}

constexpr char kSecret[] = "correct horse battery staple";

// One end of a connection to a station, whose bytes the test writes.
class RawPeer {
 public:
  explicit RawPeer(Station* station) : station_(station) {
    std::vector<SocketAddress> addresses;
    EXPECT_TRUE(Resolve({"127.0.0.1", station->port()}, &addresses).ok());
    EXPECT_TRUE(Connect(addresses[0], &socket_).ok());
  }
  // Lets the station dial the test as node 2.
  RawPeer(Station* station, Side) : station_(station) {
    Descriptor listener;
    uint16_t port = 0;
    EXPECT_TRUE(Listen({"127.0.0.1", 0}, &listener, &port).ok());
    station->transport().SetAddresses(NodeId(2), {{"127.0.0.1", port}});
    EXPECT_TRUE(RunUntil({station}, [&] {
      bool exhausted = false;
      socket_ = Accept(listener, &exhausted);
      return socket_.ok();
    }));
  }

  std::string* out() { return output_.buffer(); }
  void Introduce(const Introduction& introduction) {
    AppendOpening(out(), kVersionWithSecret);
    AppendHello(introduction.hello, out());
    AppendFrame(FrameType::kChallenge, introduction.challenge, out());
  }
  // Sends and receives. Returns false once the station has closed the connection.
  bool Exchange() {
    output_.Send(socket_);
    std::string bytes;
    const Transfer outcome = Receive(socket_, &bytes);
    received += bytes;
    *input_.buffer() += bytes;
    return outcome == Transfer::kDone || outcome == Transfer::kBlocked;
  }
  // Returns the payload of the next frame, which must have this type.
  std::string Read(FrameType expected) {
    FrameType type = FrameType::kPing;
    std::string_view payload;
    EXPECT_TRUE(RunUntil({station_}, [&] {
      const bool open = Exchange();
      return input_.Next(&type, &payload) != FrameReader::Outcome::kNone || !open;
    }));
    EXPECT_EQ(type, expected);
    return std::string(payload);
  }
  Introduction ReadIntroduction() {
    Introduction introduction;
    EXPECT_TRUE(DecodeHello(Read(FrameType::kHello), &introduction.hello).ok());
    introduction.challenge = Read(FrameType::kChallenge);
    return introduction;
  }

  std::string received;

 private:
  Station* const station_;
  Descriptor socket_;
  Output output_;
  FrameReader input_;
};

Introduction NodeTwo() {
  return {{"test", NodeId(2), NodeId(1), 12}, std::string(kChallengeSize, 'c')};
}

void RunRounds(const std::vector<Station*>& stations, int rounds) {
  RunUntil(stations, [&] { return rounds-- == 0; });
}

TEST(PeerSecret, NodesWithTheSameSecretExchangeMessagesAndJoins) {
  Station a(1, 11, 0, "test", kSecret);
  Station b(2, 12, 0, "test", kSecret);
  b.transport().SetAddresses(raft::kNoNode, {{"127.0.0.1", a.port()}});
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return a.IsConnectedTo(b) && b.IsConnectedTo(a); }));
  a.SendTo(2, 5, 1 << 20);
  b.transport().SendJoin(raft::kNoNode, "record");
  ASSERT_TRUE(RunUntil({&a, &b}, [&] { return !b.received.empty() && !a.joins.empty(); }));
  EXPECT_EQ(a.lines().text + b.lines().text, "");
}

TEST(PeerSecret, AMismatchIsLoggedOnceOnEachSide) {
  struct Case {
    std::string secret;
    std::string first_line;
    std::string second_line;
  };
  for (const Case& each : {Case{"another", "its peer secret differs from this node's",
                                "its peer secret differs from this node's"},
                           Case{"", "it has no peer secret, but this node has one",
                                "it has a peer secret, but this node has none"}}) {
    for (const int dialers : {1, 2, 3}) {
      Station a(1, 11, 0, "test", kSecret);
      Station b(2, 12, 0, "test", each.secret);
      if (dialers != 2) a.Knows(b);
      if (dialers != 1) b.Knows(a);
      RunRounds({&a, &b}, 150);
      EXPECT_FALSE(a.IsConnectedTo(b) || b.IsConnectedTo(a));
      const std::string remedy = "; give all nodes the same secret\n";
      EXPECT_EQ(a.lines().text, "authentication with node 2 failed: " + each.first_line + remedy);
      EXPECT_EQ(b.lines().text, "authentication with node 1 failed: " + each.second_line + remedy);
    }
  }
}

TEST(PeerSecret, WithoutOneANodeSendsTheBytesOfVersionOne) {
  Station a(1, 11);
  RawPeer peer(&a, Side::kAcceptor);
  peer.Read(FrameType::kHello);
  std::string expected = "RAFTD\n\x01\x01";
  AppendHello({"test", NodeId(1), NodeId(2), 11}, &expected);
  EXPECT_EQ(peer.received, expected);
}

// The expected value was computed with Python's hmac module from the description of the protocol.
TEST(PeerSecret, TheProofIsTheDocumentedHmac) {
  const Introduction acceptor = {{"test", NodeId(1), NodeId(2), 11},
                                 std::string(kChallengeSize, 'd')};
  EXPECT_EQ(MakeProof(kSecret, Side::kDialer, NodeTwo(), acceptor),
            std::string("\x50\xb2\x3c\x13\xb3\xa6\xfd\x3d\x83\x80\x87\x4e\x28\xa6\x7e\x50"
                        "\x47\xef\xa4\x89\x3e\x3a\x00\xca\x75\x04\x44\x15\x7c\xf8\x4f\x35",
                        32));
}

TEST(PeerSecret, ARecordedHandshakeCannotBeReplayed) {
  Station a(1, 11, 0, "test", kSecret);
  RawPeer first(&a);
  first.Introduce(NodeTwo());
  const std::string proof = MakeProof(kSecret, Side::kDialer, NodeTwo(), first.ReadIntroduction());
  AppendFrame(FrameType::kProof, proof, first.out());
  first.Read(FrameType::kProof);
  ASSERT_TRUE(a.transport().IsConnected(NodeId(2)));
  EXPECT_EQ(first.received.find(kSecret), std::string::npos);

  RawPeer second(&a);
  second.Introduce(NodeTwo());
  AppendFrame(FrameType::kProof, proof, second.out());
  second.ReadIntroduction();
  EXPECT_EQ(second.Read(FrameType::kRefusal), "the peer secrets differ");
  // The attempt has not disturbed the authenticated connection.
  EXPECT_TRUE(a.transport().IsConnected(NodeId(2)));
  EXPECT_TRUE(a.transport().TakeUnreachable().empty());
}

TEST(PeerSecret, ADialerRefusesItsOwnProofAndAnEmptyOne) {
  for (const bool empty : {false, true}) {
    Station a(1, 11, 0, "test", kSecret);
    RawPeer peer(&a, Side::kAcceptor);
    peer.Introduce({NodeTwo().hello, peer.ReadIntroduction().challenge});
    const std::string proof = peer.Read(FrameType::kProof);
    AppendFrame(FrameType::kProof, empty ? "" : proof, peer.out());
    peer.Read(FrameType::kRefusal);
    EXPECT_FALSE(a.transport().IsConnected(NodeId(2)));
  }
}

TEST(PeerSecret, NothingIsAcceptedBeforeTheProof) {
  Message message;
  message.type = raft::MessageType::kHeartbeat;
  message.from = NodeId(2);
  message.to = NodeId(1);
  std::vector<std::string> frames(2);
  AppendMessage(message, frames.data());
  AppendFrame(FrameType::kJoin, "2 peer=127.0.0.1:1", &frames[1]);
  Station a(1, 11, 0, "test", kSecret);
  for (const std::string& frame : frames) {
    for (int steps = 0; steps < 4; ++steps) {
      RawPeer peer(&a);
      // The last case skips the handshake by offering version 1.
      AppendOpening(peer.out(), steps < 3 ? kVersionWithSecret : kVersionWithoutSecret);
      if (steps > 0) AppendHello(NodeTwo().hello, peer.out());
      if (steps == 2) AppendFrame(FrameType::kChallenge, NodeTwo().challenge, peer.out());
      *peer.out() += frame;
      ASSERT_TRUE(RunUntil({&a}, [&] { return !peer.Exchange(); }));
    }
  }
  EXPECT_TRUE(a.received.empty());
  EXPECT_TRUE(a.joins.empty());
}

TEST(PeerSecret, ASlowHandshakeEndsAtItsDeadline) {
  Station a(1, 11, 0, "test", kSecret);
  RawPeer peer(&a);
  peer.Introduce(NodeTwo());
  peer.ReadIntroduction();
  std::string frame;
  AppendFrame(FrameType::kProof, std::string(1000, 'x'), &frame);
  size_t sent = 0;
  ASSERT_TRUE(RunUntil({&a}, [&] {
    *peer.out() += frame[sent++];
    return !peer.Exchange() || sent == frame.size();
  }));
  EXPECT_LT(sent, 100u);
}

TEST(PeerSecret, UnfinishedHandshakesAndTheirLogLinesAreBounded) {
  Station a(1, 11, 0, "test", kSecret);
  std::vector<std::unique_ptr<RawPeer>> peers;
  for (const bool fails : {false, true}) {
    for (uint64_t id = 2; id < 102; ++id) {
      peers.push_back(std::make_unique<RawPeer>(&a));
      RawPeer& peer = *peers.back();
      peer.Introduce({{"test", NodeId(id), NodeId(1), id}, NodeTwo().challenge});
      if (fails) AppendFrame(FrameType::kProof, "wrong", peer.out());
      peer.Exchange();
      // No tick passes, so only the limit on their number can end them.
      for (int round = 0; round < 2; ++round) {
        PollSet polled;
        a.transport().Watch(&polled);
        ASSERT_TRUE(polled.Wait(1).ok());
        a.transport().Handle(polled);
      }
    }
    const auto is_open = [](const auto& peer) { return peer->Exchange() && peer->Exchange(); };
    EXPECT_LE(std::count_if(peers.begin(), peers.end(), is_open), 64);
  }
  EXPECT_LE(std::count(a.lines().text.begin(), a.lines().text.end(), '\n'), 33);
}

}  // namespace
}  // namespace raftd
