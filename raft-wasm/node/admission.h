// Admission: the way of this node's writes into the log, and what keeps them within max-memory
// unless the state does: a member may run an earlier release, say, or have a higher limit.
//
// A write is then proposed only if it fits together with those in flight. Otherwise it waits for
// them, and then for a read barrier, so that no stale state causes its refusal. A state that has
// this node's limit refuses writes as it applies them. A new member clears its limit, however, so
// writes that amplify are still proposed only a few at a time. Writes keep their order.
#ifndef RAFT_WASM_NODE_ADMISSION_H_
#define RAFT_WASM_NODE_ADMISSION_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "raft-wasm/redis/database.h"

namespace raftd {

class AdmissionClient {
 public:
  virtual ~AdmissionClient() = default;
  virtual void Propose(uint64_t ticket, std::string_view data) = 0;
  // The write has not been proposed, and never will be.
  virtual void Refuse(uint64_t ticket, std::string_view error) = 0;
  // Begins a linearizable read. Returns its ticket, which is greater than all before.
  virtual uint64_t AskForBarrier() = 0;
  // How many nodes may be admitting writes at the same time.
  virtual size_t CountConnectedNodes() const = 0;
};

class Admission {
 public:
  // The pointers are borrowed. `max_memory` 0: no limit.
  Admission(uint64_t max_memory, redis::Database* database, AdmissionClient* client)
      : max_memory_(max_memory), database_(database), client_(client) {}

  // `amplifies`: the write may add far more than its own size.
  void Submit(uint64_t ticket, std::string data, bool amplifies);
  // Proposes or refuses the writes that need not wait any longer.
  void Work();
  bool HasWork() const { return changed_ && !queue_.empty(); }

  // An entry has been applied; `ticket` is 0 unless it is of this node.
  void Applied(uint64_t ticket);
  // The outcome of any request to the cluster. Those of others are ignored.
  void Ready(uint64_t ticket);
  // `error` is for the writes that wait behind it, and has to say that nothing was executed.
  void Failed(uint64_t ticket, std::string_view error);

  // Whether keys that have expired may cause refusals. Only applying an entry frees them.
  bool WantsExpiredKeysFreed() const;

 private:
  struct Write {
    uint64_t ticket = 0;
    std::string data;
    bool amplifies = false;
  };
  struct Growth {
    uint64_t ticket = 0;
    uint64_t bytes = 0;
  };
  enum class Verdict { kPropose, kWait, kRefuse };

  // Whether the state refuses every write that would pass this node's limit.
  bool StateEnforcesLimit() const;
  bool HasWritesInFlight() const { return !in_flight_.empty(); }
  // The limit that the write is checked against here; 0: none.
  uint64_t LimitFor(bool amplifies) const;
  void Propose(uint64_t ticket, std::string_view data, uint64_t growth);
  Verdict Judge(const Write& write, uint64_t* growth);

  const uint64_t max_memory_;
  redis::Database* const database_;
  AdmissionClient* const client_;
  std::deque<Write> queue_;
  // Whether the first of them may get another verdict than it last did.
  bool changed_ = false;
  // The writes that were proposed and have had no outcome, and the sum of what they may add.
  std::deque<Growth> in_flight_;
  uint64_t in_flight_bytes_ = 0;
  // The last barrier that was asked for, or 0 if it has had its outcome; and the last one passed.
  uint64_t asked_barrier_ = 0;
  uint64_t passed_barrier_ = 0;
  // A write has timed out, and may take effect though it is no longer counted.
  bool is_unsure_ = false;
  bool has_refused_ = false;
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_ADMISSION_H_
