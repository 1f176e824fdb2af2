// Clients: programs that use a simulated cluster: they read and change a few keys, ask again until
// they know the result, and remember all they saw, so that it can be judged. Under load, more
// clients overwrite large values.
#ifndef RAFT_SIM_CLIENTS_H_
#define RAFT_SIM_CLIENTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "raft-core/random_source.h"
#include "raft-sim/linearizability.h"
#include "raft-sim/load.h"
#include "raft-sim/models.h"
#include "raft-sim/request.h"

namespace raft::sim {

class Clients {
 public:
  // The writers follow the `count` other clients. The random source is borrowed.
  Clients(uint64_t count, const Writers& writers, RandomSource* random);

  uint64_t count() const { return clients_.size(); }
  bool IsWriter(uint64_t client) const { return client + writers_.count >= count(); }
  // How long a writer waits before its next request.
  uint64_t PauseUs(uint64_t writer) const;
  // From now on the writers delete their keys; then they wait for the last reads.
  void BeginDeleting() { deletes_ = true; }
  bool deletes() const { return deletes_; }
  bool HaveDeleted() const;
  // From now on clients only read, each every key once more; then they are done.
  void BeginLastReads();
  bool AreDone() const;

  // Whether the client has anything to ask for. If so, *request is what; it stays the same until
  // the answer is there.
  bool Next(uint64_t client, Request* request);
  // Takes an answer; returns whether the client was waiting for it.
  bool Take(const Answer& answer);

  // Operations that have returned.
  uint64_t completed() const { return completed_; }
  // What is wrong with what the clients saw; empty if nothing is.
  std::string Judge() const;

 private:
  struct Client {
    // 0: none.
    Index session;
    uint64_t sequence = 0;
    // Counts requests.
    uint64_t number = 0;
    bool waiting = false;
    Request request;
    // Where the operation under way is in the history of its key.
    std::size_t operation = 0;
    // Keys left to be read; only at the end.
    uint64_t last_reads = 0;
    // How many values a writer has written, and how many keys it has deleted.
    uint64_t written = 0;
    uint64_t deleted = 0;
  };

  void Begin(uint64_t id, Client* client);
  // Each chooses the key and, unless it is to be read, returns the command.
  std::optional<Command> DrawCommand(uint64_t id, Client* client);
  std::optional<Command> DrawLargeCommand(uint64_t id, Client* client);
  std::string KeyOf(uint64_t client, uint64_t number) const;
  void Complete(Client* client, const KeyValue::Output& output);

  const Writers writers_;
  RandomSource* const random_;
  std::vector<Client> clients_;
  std::map<std::string, std::vector<Operation<KeyValue>>> histories_;
  // What any client has read last; a compare-and-set expects it.
  std::map<std::string, std::string> last_read_;
  // Orders calls and returns.
  std::size_t events_ = 0;
  uint64_t completed_ = 0;
  bool deletes_ = false;
  bool last_ = false;
};

}  // namespace raft::sim

#endif  // RAFT_SIM_CLIENTS_H_
