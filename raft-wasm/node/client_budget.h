// ClientBudget: the memory that a node holds for its clients, outside the replicated state. It
// decides which client may take more, which has to wait, and which has to be disconnected.
//
// - A client may always hold a little, so that PING, INFO and DEL get through.
// - Beyond that, all share the budget. Its last quarter is kept for clients that hold little.
// - When a client's need does not fit, it waits. One waiting client at a time is the borrower: it
//   may exceed the budget until its request is answered. So some client can always finish.
// - While clients wait, those that hold much and make no progress are disconnected.
// - Some memory cannot be foreseen, such as the reply to a write. At a hard limit, the client that
//   holds most is disconnected.
#ifndef RAFT_WASM_NODE_CLIENT_BUDGET_H_
#define RAFT_WASM_NODE_CLIENT_BUDGET_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace raftd {

inline constexpr bool kHasSmallAddressSpace = sizeof(void*) == 4;

// What follows from a node's max-memory, in bytes.
struct ClientLimits {
  // `is_tight`: the heap may be unable to grow beyond twice max-memory.
  static ClientLimits For(uint64_t max_memory, bool is_tight);

  uint64_t budget = 0;
  uint64_t hard_limit = 0;
  size_t request = 0;
  size_t reply = 0;
};

class ClientBudget {
 public:
  // What each client may hold without being counted.
  static constexpr size_t kAllowance = 2 << 10;
  // What a client has to send or read to have made progress.
  static constexpr size_t kProgressBytes = 64 << 10;

  // A client's state, as its port reports it.
  struct Usage {
    // Its buffers, which a disconnection frees, and its requests that wait for the cluster.
    size_t buffers = 0;
    size_t in_flight = 0;
    bool has_output = false;
    bool in_transaction = false;
  };

  class Account {
   public:
    bool waits() const { return turn_ != 0; }

   private:
    friend class ClientBudget;

    size_t held() const { return usage_.buffers + usage_.in_flight; }
    // Whether an answer or a reader will give some of its memory back.
    bool is_busy() const { return usage_.in_flight > 0 || usage_.has_output; }

    Usage usage_;
    // Its place among the holders, while it holds more than the allowance.
    size_t place_ = 0;
    // While it waits: since when, and for how much.
    uint64_t turn_ = 0;
    size_t need_ = 0;
    uint64_t progress_ticks_ = 0;
    size_t transferred_ = 0;
  };

  ClientBudget(const ClientLimits& limits, uint64_t patience_ticks)
      : limits_(limits), patience_ticks_(patience_ticks) {}

  // An account has to be updated to no usage before it is destroyed, and must not wait then.
  void Update(Account* account, const Usage& usage);
  // To be called before the update for a reply. One reply at a time that is above the limit for
  // replies does not count towards the hard limit: its data could not be had otherwise.
  void Excuse(const Account& account, size_t reply_bytes);
  // The client has sent or read this many bytes.
  void Transferred(Account* account, size_t bytes);
  // How much more the client may take now. SIZE_MAX for the borrower.
  size_t Room(const Account& account) const;

  // The client cannot go on without `need` bytes of room. If it is busy, this does nothing: it has
  // to try again when it has an answer or has read one.
  void Wait(Account* account, size_t need);
  void StopWaiting(Account* account);
  // A waiting client that can go on now, or null. It has to be served before the next call.
  Account* TakeWoken();
  bool CanWake() const;

  // The client to disconnect because of the hard limit, or null. The borrower's request comes on
  // top of that limit, up to this size.
  Account* Excessive(size_t largest_request) const;
  // Lets a tick pass. Returns the clients to disconnect because they keep others waiting.
  std::vector<Account*> Tick();

  // What is counted: all that clients hold, except those within their allowance.
  uint64_t total() const { return total_; }

 private:
  Account* FirstThatFits() const;
  bool IsStalled(const Account& account) const;

  const ClientLimits limits_;
  const uint64_t patience_ticks_;
  uint64_t total_ = 0;
  uint64_t ticks_ = 0;
  std::vector<Account*> holders_;
  // The waiting clients by their turns, and by their needs.
  std::map<uint64_t, Account*> by_turn_;
  std::map<std::pair<size_t, uint64_t>, Account*> by_need_;
  uint64_t last_turn_ = 0;
  Account* borrower_ = nullptr;
  // When the borrower began, and whether it has been busy since.
  uint64_t borrowed_ticks_ = 0;
  bool borrower_served_ = false;
  const Account* excused_ = nullptr;
  size_t excused_bytes_ = 0;
  // Clients that waited together with a stalled one are likely to stall too.
  bool prefers_newest_ = false;
};

}  // namespace raftd

#endif  // RAFT_WASM_NODE_CLIENT_BUDGET_H_
