#include "raft-wasm/peer/transport.h"

#include <algorithm>
#include <cstring>
#include <deque>
#include <utility>

#include "raft-core/describe.h"
#include "raft-core/message_codec.h"
#include "raft-core/text.h"
#include "raft-wasm/peer/authentication.h"

namespace raftd {
namespace {

using raft::LogLevel;
using raft::NodeId;

// A connection over which nothing was sent for so long gets a ping, and one over which nothing came
// for so long is dead.
constexpr uint64_t kPingTicks = 10;
constexpr uint64_t kSilenceTicks = 50;
// Between two lines about strangers.
constexpr uint64_t kReportTicks = 100;
// The pause after so many failures in a row is twice the one before, up to the longest.
constexpr int kMostPauseDoublings = 5;
// Connections of nodes that have not said who they are. The one that waits longest makes room.
constexpr size_t kMaxStrangers = 64;
// What is read from one peer in a round, so that none waits long for a peer that sends much.
constexpr size_t kMaxReadsPerRound = 64;
// Above any message: a client's largest write, or a piece of a snapshot.
constexpr size_t kMaxPayload = 1 << 30;
// Unauthenticated nodes can claim any id, so only this many mismatches are logged and remembered.
constexpr size_t kMaxMismatches = 32;

// For the log of this node.
constexpr std::string_view kOtherSecret =
    "its peer secret differs from this node's; give all nodes the same secret";
constexpr std::string_view kNoSecretThere =
    "it has no peer secret, but this node has one; give all nodes the same secret";
constexpr std::string_view kNoSecretHere =
    "it has a peer secret, but this node has none; give all nodes the same secret";
// Refusals, for the other side.
constexpr std::string_view kWrongProof = "the peer secrets differ";
constexpr std::string_view kOtherVersion =
    "only one of the two nodes has a peer secret: protocol version 2 requires one, and version 1 "
    "has none";

}  // namespace

struct Transport::Connection {
  enum class State {
    kConnecting,
    // The other side has not said who it is.
    kGreeting,
    // With a secret: its challenge is next, then its proof.
    kAwaitingChallenge,
    kAwaitingProof,
    kEstablished,
    // To be removed once nothing refers to it.
    kEnded,
  };

  bool IsInHandshake() const { return state >= State::kGreeting && state < State::kEstablished; }
  // Whether the other side may send a frame of this type now. A refusal may come at any time.
  bool Expects(FrameType type) const {
    if (type == FrameType::kHello) return state == State::kGreeting;
    if (type == FrameType::kChallenge) return state == State::kAwaitingChallenge;
    if (type == FrameType::kProof) return state == State::kAwaitingProof;
    return state == State::kEstablished;
  }
  std::string Proof(std::string_view secret, Side prover) const {
    return MakeProof(secret, prover, dialed ? ours : theirs, dialed ? theirs : ours);
  }

  Descriptor socket;
  State state = State::kGreeting;
  // Whether this node dialed, and whom.
  bool dialed = false;
  NodeId wanted;
  // Who is there, once it has said so.
  NodeId peer;
  uint64_t incarnation = 0;
  std::string description;
  // The two halves of the handshake. Theirs is only a claim until the connection is established.
  Introduction ours;
  Introduction theirs;
  bool greeted = false;
  FrameReader input;
  Output output;
  bool blocked = false;
  uint64_t established_ticks = 0;
  uint64_t heard_ticks = 0;
  uint64_t sent_ticks = 0;
  // When a frame was last completed, or reported as incomplete.
  uint64_t progress_ticks = 0;
  // Its place among what is waited for, if it was there when the waiting began.
  bool watched = false;
  size_t place = 0;
};

struct Transport::Peer {
  std::vector<Endpoint> addresses;
  // Which of them is tried next.
  size_t next = 0;
  std::unique_ptr<Resolver> resolver;
  // What the name stands for and was not tried yet.
  std::deque<SocketAddress> found;
  // Whether there is a connection that this node dialed.
  bool dialed = false;
  int failures = 0;
  uint64_t pause_until_ticks = 0;

  const Endpoint& address() const { return addresses[next % addresses.size()]; }
};

Transport::Transport(const TransportOptions& options, Descriptor listener, TransportClient* client,
                     raft::RandomSource* random, raft::Logger* logger)
    : options_(options),
      listener_(std::move(listener)),
      client_(client),
      random_(random),
      logger_(logger) {}

Transport::~Transport() = default;

void Transport::SetAddresses(NodeId peer, std::vector<Endpoint> addresses) {
  if (addresses.empty()) {
    peers_.erase(peer);
    return;
  }
  Peer& known = peers_[peer];
  if (known.addresses == addresses) return;
  known.addresses = std::move(addresses);
  known.next = 0;
  known.resolver.reset();
  known.found.clear();
  known.failures = 0;
  known.pause_until_ticks = 0;
}

Transport::Connection* Transport::Find(NodeId peer) const {
  const auto found = established_.find(peer);
  return found == established_.end() ? nullptr : found->second;
}

bool Transport::IsConnected(NodeId peer) const { return Find(peer) != nullptr; }

std::string_view Transport::Description(NodeId peer) const {
  const Connection* const connection = Find(peer);
  return connection == nullptr ? std::string_view() : connection->description;
}

void Transport::Send(const raft::Message& message) {
  Connection* const connection = Find(message.to);
  if (connection == nullptr || connection->output.size() > options_.max_queued_bytes) {
    unreachable_.insert(message.to);
    return;
  }
  AppendMessage(message, connection->output.buffer());
}

void Transport::SendJoin(NodeId peer, std::string_view record) {
  Connection* connection = Find(peer);
  if (connection == nullptr && !established_.empty()) {
    // One may know no leader, so another is asked each time.
    auto next = established_.upper_bound(asked_);
    if (next == established_.end()) next = established_.begin();
    asked_ = next->first;
    connection = next->second;
  }
  if (connection != nullptr) {
    AppendFrame(FrameType::kJoin, record, connection->output.buffer());
  }
}

void Transport::Flush() {
  for (const auto& connection : connections_) {
    if (!connection->blocked && connection->output.size() > 0) SendOutput(connection.get());
  }
}

void Transport::Watch(PollSet* polled) {
  listener_place_ = polled->Add(listener_.get(), POLLIN);
  for (const auto& connection : connections_) {
    const bool connecting = connection->state == Connection::State::kConnecting;
    const bool waits_to_send = connecting || connection->output.size() > 0;
    connection->watched = true;
    connection->place = polled->Add(connection->socket.get(),
                                    (connecting ? 0 : POLLIN) | (waits_to_send ? POLLOUT : 0));
  }
}

void Transport::Handle(const PollSet& polled) {
  for (const auto& each : connections_) {
    Connection* const connection = each.get();
    // It may have been dialed since.
    if (!connection->watched) continue;
    if (connection->state == Connection::State::kConnecting) {
      if (!polled.IsWritable(connection->place)) continue;
      const int error = ConnectionError(connection->socket);
      if (error != 0) {
        End(connection, std::strerror(error));
      } else {
        StartConnection(connection);
      }
      continue;
    }
    if (connection->blocked && polled.IsWritable(connection->place)) SendOutput(connection);
    if (polled.IsReadable(connection->place)) Read(connection);
  }
  if (polled.IsReadable(listener_place_)) AcceptAll();
  Forget();
}

void Transport::AcceptAll() {
  // Connections that made room keep their descriptors until the round ends.
  for (size_t count = 0; count < kMaxStrangers; ++count) {
    bool exhausted = false;
    Descriptor accepted = Accept(listener_, &exhausted);
    if (exhausted)
      Report(raft::kNoNode, "no file descriptor is available; raise the limit on open files");
    if (!accepted.ok()) return;
    const auto is_stranger = [](const auto& connection) {
      return !connection->dialed && connection->IsInHandshake();
    };
    if (static_cast<size_t>(std::count_if(connections_.begin(), connections_.end(), is_stranger)) >=
        kMaxStrangers) {
      End(std::find_if(connections_.begin(), connections_.end(), is_stranger)->get(), "");
    }
    Connection* const connection = connections_.emplace_back(std::make_unique<Connection>()).get();
    connection->socket = std::move(accepted);
    connection->heard_ticks = now_ticks_;
  }
}

void Transport::StartConnection(Connection* connection) {
  connection->state = Connection::State::kGreeting;
  connection->heard_ticks = now_ticks_;
  Greet(connection, connection->wanted);
  SendOutput(connection);
}

void Transport::Greet(Connection* connection, NodeId receiver) {
  std::string* const out = connection->output.buffer();
  connection->greeted = true;
  connection->ours.hello = {options_.cluster, options_.self, receiver, options_.incarnation};
  AppendOpening(out, version());
  AppendHello(connection->ours.hello, out);
  if (!HasSecret()) return;
  connection->ours.challenge = NewChallenge();
  AppendFrame(FrameType::kChallenge, connection->ours.challenge, out);
}

void Transport::Read(Connection* connection) {
  for (size_t reads = 0; reads < kMaxReadsPerRound; ++reads) {
    if (connection->state == Connection::State::kEnded) return;
    const Transfer outcome = Receive(connection->socket, connection->input.buffer());
    if (outcome == Transfer::kBlocked) return;
    if (outcome != Transfer::kDone) {
      End(connection, outcome == Transfer::kEnded ? "it closed the connection" : strerror(errno));
      return;
    }
    // The whole handshake has one deadline, however its bytes are spread out.
    if (!connection->IsInHandshake()) connection->heard_ticks = now_ticks_;
    while (connection->state != Connection::State::kEnded) {
      FrameType type;
      std::string_view payload;
      const FrameReader::Outcome next = connection->input.Next(&type, &payload);
      if (next == FrameReader::Outcome::kNone) {
        ReportIncomplete(connection);
        break;
      }
      if (next == FrameReader::Outcome::kFailed) {
        Refuse(connection, raft::Cat("it sent ", connection->input.problem()));
        return;
      }
      connection->progress_ticks = now_ticks_;
      TakeFrame(connection, type, payload);
    }
  }
}

void Transport::ReportIncomplete(Connection* connection) {
  if (connection->state != Connection::State::kEstablished ||
      connection->progress_ticks == now_ticks_)
    return;
  raft::Message header;
  const std::string_view start = connection->input.Incomplete(FrameType::kMessage);
  if (!raft::DecodeMessageHeader(start, &header).ok()) return;
  connection->progress_ticks = now_ticks_;
  if (header.from == connection->peer && header.to == options_.self)
    client_->TakeIncomplete(header);
}

void Transport::TakeFrame(Connection* connection, FrameType type, std::string_view payload) {
  if (type == FrameType::kRefusal) {
    TakeRefusal(connection, payload);
    return;
  }
  if (!connection->Expects(type)) {
    Refuse(connection, "it sent an unexpected frame");
    return;
  }
  switch (type) {
    case FrameType::kHello:
      TakeHello(connection, payload);
      return;
    case FrameType::kChallenge:
      TakeChallenge(connection, payload);
      return;
    case FrameType::kProof:
      TakeProof(connection, payload);
      return;
    case FrameType::kMessage: {
      raft::Message message;
      const raft::Status status = raft::DecodeMessage(payload, &message);
      if (!status.ok()) {
        Refuse(connection, raft::Cat("it sent ", status.message()));
      } else if (message.to == options_.self) {
        client_->TakeMessage(message);
      }
      return;
    }
    case FrameType::kJoin:
      client_->TakeJoin(connection->peer, payload);
      return;
    case FrameType::kPing:
      if (!payload.empty()) connection->description = payload;
      return;
    case FrameType::kRefusal:
      return;
  }
  Refuse(connection, "it sent a frame of an unknown type");
}

void Transport::TakeHello(Connection* connection, std::string_view payload) {
  Hello hello;
  if (const raft::Status status = DecodeHello(payload, &hello); !status.ok()) {
    Refuse(connection, raft::Cat("it sent ", status.message()));
    return;
  }
  connection->theirs.hello = hello;
  if (!connection->input.Offers(version())) {
    SendRefusal(connection, kOtherVersion);
    EndMismatched(connection, HasSecret() ? kNoSecretThere : kNoSecretHere);
    return;
  }
  if (hello.cluster != options_.cluster) {
    Refuse(connection,
           raft::Cat("the nodes belong to different clusters: ", raft::Quote(hello.cluster),
                     " and ", raft::Quote(options_.cluster)));
    return;
  }
  const NodeId expected = connection->dialed ? connection->wanted : hello.receiver;
  const NodeId actual = connection->dialed ? hello.sender : options_.self;
  if (expected != raft::kNoNode && expected != actual) {
    Refuse(connection,
           raft::Cat("node ", expected.value(), " was expected at this address, and node ",
                     actual.value(), " is there"));
    return;
  }
  if (hello.sender == options_.self) {
    Refuse(connection, raft::Cat("both nodes have the id ", options_.self.value()));
    return;
  }
  if (!connection->dialed) Greet(connection, hello.sender);
  if (HasSecret()) {
    connection->state = Connection::State::kAwaitingChallenge;
  } else {
    Establish(connection);
  }
}

void Transport::TakeChallenge(Connection* connection, std::string_view challenge) {
  if (challenge.size() != kChallengeSize) {
    Refuse(connection, "it sent a challenge of the wrong size");
    return;
  }
  connection->theirs.challenge = challenge;
  connection->state = Connection::State::kAwaitingProof;
  // The dialer proves itself first, so connecting to a node yields nothing to test guesses against.
  if (connection->dialed) {
    AppendFrame(FrameType::kProof, connection->Proof(options_.secret, Side::kDialer),
                connection->output.buffer());
  }
}

void Transport::TakeProof(Connection* connection, std::string_view proof) {
  const Side prover = connection->dialed ? Side::kAcceptor : Side::kDialer;
  if (!ProofsMatch(connection->Proof(options_.secret, prover), proof)) {
    SendRefusal(connection, kWrongProof);
    EndMismatched(connection, kOtherSecret);
    return;
  }
  if (!connection->dialed) {
    AppendFrame(FrameType::kProof, connection->Proof(options_.secret, Side::kAcceptor),
                connection->output.buffer());
  }
  Establish(connection);
}

void Transport::TakeRefusal(Connection* connection, std::string_view reason) {
  if (!connection->input.Offers(version())) {
    EndMismatched(connection, HasSecret() ? kNoSecretThere : kNoSecretHere);
  } else if (connection->state == Connection::State::kAwaitingProof && reason == kWrongProof) {
    EndMismatched(connection, kOtherSecret);
  } else {
    End(connection, raft::Cat("it refused the connection: ", raft::Quote(reason)));
  }
}

void Transport::Establish(Connection* connection) {
  const Hello& hello = connection->theirs.hello;
  connection->heard_ticks = now_ticks_;
  connection->state = Connection::State::kEstablished;
  connection->established_ticks = now_ticks_;
  connection->peer = hello.sender;
  connection->incarnation = hello.incarnation;
  connection->input.set_max_payload(kMaxPayload);
  // Older releases ignore the payload of a ping, but would refuse a longer greeting.
  if (!options_.description.empty()) {
    AppendFrame(FrameType::kPing, options_.description, connection->output.buffer());
  }
  const size_t mismatches = std::erase_if(
      mismatches_, [&hello](const auto& mismatch) { return mismatch.first == hello.sender; });
  if (reported_.erase(hello.sender) + mismatches > 0) {
    logger_->Log(LogLevel::kInfo, "node ", hello.sender.value(), " is reachable");
  }
  Connection*& current = established_[hello.sender];
  Connection* const other = std::exchange(current, connection);
  if (other == nullptr) return;
  // From an earlier connection of the same dialer nothing will come any more.
  if (other->incarnation != connection->incarnation || other->dialed == connection->dialed) {
    End(other, "");
    return;
  }
  const bool smaller_dialed = connection->dialed == (options_.self < hello.sender);
  if (!smaller_dialed) current = other;
  Connection* const worse = smaller_dialed ? other : connection;
  // Whoever dialed it ends it: the other side may know of no better one yet.
  if (worse->dialed) End(worse, "");
}

void Transport::SendOutput(Connection* connection) {
  if (connection->state == Connection::State::kConnecting ||
      connection->state == Connection::State::kEnded) {
    return;
  }
  const Transfer outcome = connection->output.Send(connection->socket);
  connection->blocked = outcome == Transfer::kBlocked;
  connection->sent_ticks = now_ticks_;
  if (outcome == Transfer::kFailed) End(connection, std::strerror(errno));
}

void Transport::Refuse(Connection* connection, const std::string& problem) {
  SendRefusal(connection, problem);
  End(connection, problem);
}

void Transport::SendRefusal(Connection* connection, std::string_view reason) {
  if (!connection->greeted) AppendOpening(connection->output.buffer(), version());
  AppendFrame(FrameType::kRefusal, reason, connection->output.buffer());
  SendOutput(connection);
}

void Transport::EndMismatched(Connection* connection, std::string_view problem) {
  const NodeId id = connection->dialed ? connection->wanted : connection->theirs.hello.sender;
  const bool logged = mismatches_.contains({id, problem});
  if (!logged && mismatches_.size() >= kMaxMismatches) {
    End(connection, std::string(problem));
    return;
  }
  if (!logged) {
    mismatches_.emplace(id, problem);
    const std::string name = id == raft::kNoNode ? "a peer" : raft::Cat("node ", id.value());
    logger_->Log(LogLevel::kWarning, "authentication with ", name, " failed: ", problem);
  }
  End(connection, "");
}

void Transport::End(Connection* connection, const std::string& problem) {
  if (connection->state == Connection::State::kEnded) return;
  const bool established = connection->state == Connection::State::kEstablished;
  connection->state = Connection::State::kEnded;
  const auto current = established_.find(connection->peer);
  if (established) unreachable_.insert(connection->peer);
  if (current != established_.end() && current->second == connection) {
    established_.erase(current);
    Report(connection->peer, problem);
  }
  const auto wanted = peers_.find(connection->wanted);
  if (!connection->dialed || wanted == peers_.end()) {
    if (!established) Report(raft::kNoNode, problem);
    return;
  }
  Peer& peer = wanted->second;
  peer.dialed = false;
  // Only one that lasts is a success.
  if (established && now_ticks_ - connection->established_ticks > kPingTicks) peer.failures = 0;
  if (!established && !problem.empty()) {
    Report(wanted->first, raft::Cat(peer.address().ToString(), ": ", problem));
  }
  Pause(&peer);
}

void Transport::Forget() {
  std::erase_if(connections_, [](const auto& connection) {
    return connection->state == Connection::State::kEnded;
  });
}

void Transport::Pause(Peer* peer) {
  // Whatever else the name stands for is tried first.
  if (!peer->found.empty()) return;
  ++peer->next;
  if (peer->next % peer->addresses.size() != 0) return;
  peer->failures = std::min(peer->failures + 1, kMostPauseDoublings);
  // Peers that lost each other at the same moment do not meet at the same moments for ever.
  const uint64_t longest = uint64_t{1} << peer->failures;
  peer->pause_until_ticks = now_ticks_ + longest / 2 + random_->Below(longest / 2 + 1);
}

void Transport::Report(NodeId id, const std::string& problem) {
  if (problem.empty()) return;
  if (id == raft::kNoNode) {
    // Strangers do not fill the log.
    if (now_ticks_ < next_report_ticks_) return;
    next_report_ticks_ = now_ticks_ + kReportTicks;
    logger_->Log(LogLevel::kWarning, "a peer connection failed: ", problem);
    return;
  }
  std::string& last = reported_[id];
  if (last == problem) return;
  last = problem;
  logger_->Log(LogLevel::kWarning, "node ", id.value(), " is not reachable: ", problem);
}

void Transport::Tick() {
  ++now_ticks_;
  for (const auto& connection : connections_) {
    if (now_ticks_ - connection->heard_ticks > kSilenceTicks) {
      End(connection.get(), "it does not answer");
    } else if (connection->state == Connection::State::kEstablished &&
               connection->output.size() == 0 &&
               now_ticks_ - connection->sent_ticks >= kPingTicks) {
      AppendFrame(FrameType::kPing, {}, connection->output.buffer());
    }
  }
  Forget();
  for (auto& [id, peer] : peers_) {
    if (!peer.dialed && !IsConnected(id) && now_ticks_ >= peer.pause_until_ticks) {
      Dial(id, &peer);
    }
  }
}

void Transport::Dial(NodeId id, Peer* peer) {
  if (peer->found.empty()) {
    if (peer->resolver == nullptr) peer->resolver = std::make_unique<Resolver>(peer->address());
    if (!peer->resolver->IsDone()) return;
    std::vector<SocketAddress> addresses;
    const raft::Status status = peer->resolver->Take(&addresses);
    peer->resolver.reset();
    if (!status.ok()) {
      Report(id, status.message());
      Pause(peer);
      return;
    }
    peer->found.assign(addresses.begin(), addresses.end());
  }
  TryNextAddress(id, peer);
}

void Transport::TryNextAddress(NodeId id, Peer* peer) {
  const SocketAddress address = peer->found.front();
  peer->found.pop_front();
  auto connection = std::make_unique<Connection>();
  const raft::Status status = Connect(address, &connection->socket);
  if (!status.ok()) {
    Report(id, raft::Cat(peer->address().ToString(), ": ", status.message()));
    Pause(peer);
    return;
  }
  peer->dialed = true;
  connection->state = Connection::State::kConnecting;
  connection->dialed = true;
  connection->wanted = id;
  connection->heard_ticks = now_ticks_;
  connections_.push_back(std::move(connection));
}

}  // namespace raftd
