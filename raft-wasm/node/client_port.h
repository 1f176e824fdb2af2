// ClientPort: the connections of clients. It reads their requests, hands those that need the
// cluster to the node, and sends the replies, all within the ClientBudget.
//
// A round touches only the clients that have something to do. A client that does not read its
// replies, or sends more than it is answered, is not read from.
#ifndef RAFT_WASM_NODE_CLIENT_PORT_H_
#define RAFT_WASM_NODE_CLIENT_PORT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "raft-core/logger.h"
#include "raft-wasm/net/poller.h"
#include "raft-wasm/net/socket.h"
#include "raft-wasm/node/client_budget.h"
#include "raft-wasm/node/facts.h"
#include "raft-wasm/node/options.h"
#include "raft-wasm/redis/connection.h"
#include "raft-wasm/redis/database.h"

namespace raftd {

// In milliseconds since 1970.
uint64_t WallClockMs();

class ClientPort {
 public:
  // Begins an action, whose ticket Answer or Ready gets later or meanwhile. A read has no data.
  using Execute = std::function<void(redis::Action)>;

  // The pointers are borrowed.
  ClientPort(const Options& options, Descriptor listener, Poller* poller,
             redis::ConnectionContext* context, redis::Database* database, raft::Logger* logger,
             Execute execute);
  ~ClientPort();

  void Watch(PollSet* polled);
  // Accepts clients, and does what they have asked for.
  void Handle(const PollSet& polled);
  // Sends the replies. It ends each round.
  void Flush();
  void Tick();
  // Whether the next round has something to do without waiting.
  bool HasWork() const { return !active_.empty() || budget_.CanWake(); }
  void StopAccepting() { stopped_ = true; }

  void Answer(uint64_t ticket, redis::Result result);
  // The state is recent enough for the read; or the wish has come true.
  void Ready(uint64_t ticket);

  // Requests that wait for the cluster, and the clients that have any.
  size_t waiting_requests() const { return waiting_.size(); }
  size_t waiting_clients() const { return waiting_clients_; }
  void AddFacts(Facts* facts) const;

 private:
  struct Client;
  // A request that the node has to answer.
  struct Waiting {
    Client* client = nullptr;
    size_t bytes = 0;
    bool reads = false;
  };

  void Accept();
  // Makes the round, or the next one, look at the client.
  void Activate(Client* client);
  void Serve(Client* client);
  // False if nothing has arrived.
  bool Receive(Client* client);
  void Begin(Client* client, redis::Action action);
  // Executes the client's read. False if its reply has to wait for memory.
  bool Read(Client* client);
  // Ends the wait for the request. Returns its client, unless that is gone.
  Client* Settle(uint64_t ticket, bool* reads);
  void Send(Client* client);
  // Tells the budget what the client holds.
  void Count(Client* client);
  // As Count, and keeps the hard limit. Any client may be closed afterwards.
  void CountAndLimit(Client* client);
  void Evict(ClientBudget::Account* account, const char* reason);
  void Close(Client* client);

  const uint64_t max_clients_;
  const Descriptor listener_;
  Poller* const poller_;
  redis::ConnectionContext* const context_;
  redis::Database* const database_;
  raft::Logger* const logger_;
  const Execute execute_;
  ClientBudget budget_;
  // By the id of their connection. A closed one stays while it has requests in flight.
  std::unordered_map<uint64_t, std::unique_ptr<Client>> clients_;
  // The clients that this round looks at.
  std::vector<Client*> active_;
  std::unordered_map<uint64_t, Waiting> waiting_;
  size_t waiting_clients_ = 0;
  // What was received last. It is a member only to keep its memory.
  std::string input_;
  bool listening_ = false;
  size_t listener_place_ = 0;
  // Until the next tick, there is no descriptor for another client.
  bool exhausted_ = false;
  bool stopped_ = false;
  uint64_t reads_ = 0;
  uint64_t evictions_ = 0;
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_CLIENT_PORT_H_
