// Bugs that implementations of Raft have had, to be planted on purpose: a simulator that does not
// find them proves nothing. They exist only in what is compiled with RAFT_PLANTED_BUGS; everywhere
// else HasBug is a constant that the compiler removes.
#ifndef RAFT_CORE_PLANTED_BUG_H_
#define RAFT_CORE_PLANTED_BUG_H_

#include <cstdint>

namespace raft {

enum class Bug : uint8_t {
  kNone,
  kSecondVote,          // votes again in a term
  kVoteForShortLog,     // votes for candidates that lack entries
  kForgottenVote,       // restarts without its vote
  kEarlyPromise,        // answers before term, vote and entries are durable
  kOldTermByCounting,   // commits entries of earlier terms by counting (Raft paper figure 8)
  kUncheckedRead,       // reads as leader without asking whether it still is one
  kReadInNewTerm,       // reads as leader before it knows how far others committed
  kTruncatedByOldNews,  // a late append message cuts off what has followed it
  kOneMajority,         // in a joint configuration elects by the new voters alone
  kAppliedTwice,        // applies a command again that a client has repeated
  kLaterState,          // writes into a snapshot what was applied since it was begun
  kLogNotKept,          // sends snapshots piece by piece, and drops the entries that follow them
  kSnapshotPerChange,   // makes a snapshot after each membership change
};

#ifdef RAFT_PLANTED_BUGS
inline Bug planted_bug = Bug::kNone;
inline bool HasBug(Bug bug) { return bug == planted_bug; }
#else
constexpr bool HasBug(Bug) { return false; }
#endif

}  // namespace raft

#endif  // RAFT_CORE_PLANTED_BUG_H_
