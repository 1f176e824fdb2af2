// Server: the whole program but its arguments: one thread, one loop, and in it the member of the
// cluster, the replicated database, the port for clients and that for HTTP.
//
// A round of the loop takes what has arrived, from other nodes and from clients, and makes all of
// it durable together.
#ifndef RAFT_WASM_NODE_SERVER_H_
#define RAFT_WASM_NODE_SERVER_H_

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft-wasm/http/port.h"
#include "raft-wasm/net/poller.h"
#include "raft-wasm/node/admission.h"
#include "raft-wasm/node/client_port.h"
#include "raft-wasm/node/facts.h"
#include "raft-wasm/node/limit_table.h"
#include "raft-wasm/node/member.h"
#include "raft-wasm/node/options.h"
#include "raft-wasm/redis/connection.h"
#include "raft-wasm/redis/database.h"

namespace raftd {

class Server : private MemberClient, private AdmissionClient {
 public:
  // Opens the ports, then the node's files. All but the options is borrowed. Errors: those of
  // Listen and of raft::Replica::Open, as sentences for people.
  static raft::Status Start(const Options& options, raft::Env* env, raft::RandomSource* random,
                            raft::Logger* logger, std::unique_ptr<Server>* server);
  ~Server() override;

  // Waits for something to do, at most a tick, and does it. Errors are final: what one client or
  // peer does causes none.
  raft::Status RunOnce();
  // Takes no new clients and gives up leadership. The loop goes on until IsDone.
  void Stop();
  bool IsDone() const;

 private:
  using Clock = std::chrono::steady_clock;

  Server(const Options& options, raft::Logger* logger);

  // MemberClient
  raft::Status Apply(raft::Index index, std::string_view data, RequestId* request) override;
  void Ready(RequestId request) override;
  void Fail(RequestId request, Failure failure) override;
  void KeepAddresses(std::string addresses) override;
  raft::Status Save(raft::SnapshotWriter* writer) override { return database_.Save(writer); }
  std::unique_ptr<raft::StateSaver> BeginSave(raft::SnapshotWriter* writer) override {
    return database_.BeginSave(writer);
  }
  raft::Status Restore(raft::SnapshotReader* reader, std::string* addresses) override;
  uint64_t StateBytes() const override { return database_.used_bytes(); }
  // AdmissionClient
  void Propose(uint64_t ticket, std::string_view data) override { member_->Write(ticket, data); }
  void Refuse(uint64_t ticket, std::string_view error) override;
  uint64_t AskForBarrier() override;
  size_t CountConnectedNodes() const override;

  void Tick(uint64_t ticks);
  // Bounds requests and replies by the memory of the node that has least.
  void LimitSizes();
  // Whether WebAssembly can have the sizes of a native node. Finding that out makes the memory grow
  // for good, though its pages stay untouched, so it waits for the first client that needs it.
  bool HasLargeHeap();
  // The limit for a reply that is above the ordinary one. It may be no higher.
  size_t LongestReply();
  // Puts an entry without commands into the log if keys have expired. Their memory is freed when
  // entries are applied, and there are none while clients are refused.
  void FreeExpired();
  void Execute(redis::Action action);
  // Whether the client was told to ask the leader itself.
  bool Redirect(uint64_t ticket);
  Facts GetFacts();
  // Writes down what there is to see.
  void Record(Recorder* recorder);
  // Makes the hash of the state, which is that after the entry at `index`, unless it takes long.
  void HashState(raft::Index index);
  uint64_t TakeTicks();

  const Options options_;
  raft::Logger* const logger_;
  const Clock::time_point started_;
  Clock::time_point next_tick_;
  redis::ConnectionContext context_;
  redis::Database database_;
  LimitTable limit_table_;
  Admission admission_;
  Poller poller_;
  // It is a member only to keep its memory.
  PollSet polled_;
  std::unique_ptr<ClientPort> clients_;
  // Null if nobody may look.
  std::unique_ptr<HttpPort> http_;
  std::unique_ptr<Member> member_;
  std::optional<bool> has_large_heap_;
  // Whether the next round has something to do without waiting.
  bool busy_ = false;
  uint64_t ticks_ = 0;
  uint64_t next_keep_alive_ticks_ = 0;
  // When the node ends, whatever still waits; 0 while it is to run.
  uint64_t stop_at_ticks_ = 0;
  raft::NodeId last_leader_;
  uint64_t elections_ = 0;
  uint64_t writes_ = 0;
  uint64_t failures_ = 0;
  // The highest memory use that a round of the loop has seen.
  uint64_t peak_memory_ = 0;
  // The state's latest hash; kept up only for recordings.
  StateHash state_;
  raft::Index looked_at_;
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_SERVER_H_
