// Transport: carries messages between the nodes of a cluster over TCP.
//
// Any connection serves both directions, so of two nodes one has to be able to reach the other. A
// node dials all peers whose address it knows, again and again, with pauses that grow. If two nodes
// dial each other, the connection that the smaller id dialed stays.
//
// Messages to a peer that is not connected, or that takes them too slowly, are dropped: Raft sends
// again what matters. Who has not said who he is may send a kilobyte, and a few seconds later he is
// gone.
//
// With a secret, a connection is established only after the other side has proved that it has the
// same one (authentication.h). Until then nothing that it sends reaches the client or affects an
// established connection.
//
// Time comes in ticks, as for Raft. Not thread-safe.
#ifndef RAFT_WASM_PEER_TRANSPORT_H_
#define RAFT_WASM_PEER_TRANSPORT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-core/logger.h"
#include "raft-core/message.h"
#include "raft-core/random_source.h"
#include "raft-wasm/net/endpoint.h"
#include "raft-wasm/net/socket.h"
#include "raft-wasm/peer/frame.h"

namespace raftd {

struct TransportOptions {
  std::string cluster;
  raft::NodeId self;
  uint64_t incarnation = 0;
  // More is not queued for one peer.
  size_t max_queued_bytes = 64 << 20;
  // The secret that all peers share. Empty: none.
  std::string secret = {};
  // What each peer is told about this node; see Transport::Description.
  std::string description = {};
};

// Takes what arrives. The calls come from within Handle.
class TransportClient {
 public:
  virtual ~TransportClient() = default;
  virtual void TakeMessage(const raft::Message& message) = 0;
  // More of a message has arrived, but not all. Called at most once per tick and connection, and
  // not in a tick in which a frame was completed. See raft::Node::ReportReceiving.
  virtual void TakeIncomplete(const raft::Message& /*header*/) {}
  // A node that may be no member asks to become one, or `sender` passes that on.
  virtual void TakeJoin(raft::NodeId sender, std::string_view record) = 0;
};

class Transport {
 public:
  // All but the options is borrowed. The listener may accept already.
  Transport(const TransportOptions& options, Descriptor listener, TransportClient* client,
            raft::RandomSource* random, raft::Logger* logger);
  ~Transport();

  // Keeps a connection to the peer, at whichever of the addresses it is found. None: the peer is
  // not dialed, but may connect. Node 0 stands for whoever is there.
  void SetAddresses(raft::NodeId peer, std::vector<Endpoint> addresses);

  // Queues a message; Flush sends it.
  void Send(const raft::Message& message);
  // Queues a request to become a member, to the given peer or, if that is not connected, to any.
  void SendJoin(raft::NodeId peer, std::string_view record);
  // Sends what is queued, as far as the sockets take it.
  void Flush();

  void Watch(PollSet* polled);
  void Handle(const PollSet& polled);
  void Tick();

  bool IsConnected(raft::NodeId peer) const;
  // What the peer has told about itself on its present connection. Older releases tell nothing.
  std::string_view Description(raft::NodeId peer) const;
  // Peers that may not have got messages, since this was asked last. Raft wants to know them.
  std::set<raft::NodeId> TakeUnreachable() { return std::exchange(unreachable_, {}); }

 private:
  struct Connection;
  struct Peer;

  void Dial(raft::NodeId id, Peer* peer);
  void TryNextAddress(raft::NodeId id, Peer* peer);
  void AcceptAll();
  void StartConnection(Connection* connection);
  void Read(Connection* connection);
  void ReportIncomplete(Connection* connection);
  void TakeFrame(Connection* connection, FrameType type, std::string_view payload);
  void TakeHello(Connection* connection, std::string_view payload);
  void TakeChallenge(Connection* connection, std::string_view challenge);
  void TakeProof(Connection* connection, std::string_view proof);
  void TakeRefusal(Connection* connection, std::string_view reason);
  // Queues the opening, the greeting and, with a secret, the challenge.
  void Greet(Connection* connection, raft::NodeId receiver);
  // Decides which connection to the peer is used from now on.
  void Establish(Connection* connection);
  void SendOutput(Connection* connection);
  // Tells the other side why, and ends the connection.
  void Refuse(Connection* connection, const std::string& problem);
  void SendRefusal(Connection* connection, std::string_view reason);
  // Ends a connection whose two sides do not have the same secret, and logs that once per peer.
  void EndMismatched(Connection* connection, std::string_view problem);
  // Ends the connection. An empty problem needs no words.
  void End(Connection* connection, const std::string& problem);
  void Forget();
  void Pause(Peer* peer);
  // Says what is wrong with a peer, but not again and again.
  void Report(raft::NodeId id, const std::string& problem);
  Connection* Find(raft::NodeId peer) const;
  bool HasSecret() const { return !options_.secret.empty(); }
  uint8_t version() const { return HasSecret() ? kVersionWithSecret : kVersionWithoutSecret; }

  const TransportOptions options_;
  const Descriptor listener_;
  TransportClient* const client_;
  raft::RandomSource* const random_;
  raft::Logger* const logger_;
  uint64_t now_ticks_ = 0;
  size_t listener_place_ = 0;
  std::vector<std::unique_ptr<Connection>> connections_;
  // The peers that are dialed.
  std::map<raft::NodeId, Peer> peers_;
  // The connection that each peer is reached by.
  std::map<raft::NodeId, Connection*> established_;
  // Who was asked last to pass on a request to join.
  raft::NodeId asked_;
  std::map<raft::NodeId, std::string> reported_;
  // The mismatches of secrets that were logged, until the peer connects.
  std::set<std::pair<raft::NodeId, std::string_view>> mismatches_;
  std::set<raft::NodeId> unreachable_;
  uint64_t next_report_ticks_ = 0;
};

}  // namespace raftd

#endif  // RAFT_WASM_PEER_TRANSPORT_H_
