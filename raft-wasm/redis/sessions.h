// What the state machine remembers of those who write, so that nothing is applied twice.
//
// Two kinds of numbers go with the commands in the log. A node numbers all that it proposes, and an
// entry that comes after a later one of the same node is not applied. A client that wants to ask
// again after a lost connection opens a session and numbers its commands there; one that is
// repeated gets its first reply.
#ifndef RAFT_WASM_REDIS_SESSIONS_H_
#define RAFT_WASM_REDIS_SESSIONS_H_

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "raft-wasm/redis/reply.h"

namespace redis {

// Things with numbers for names, of which those are forgotten that nobody has used for longest. The
// same uses leave the same on all nodes.
template <typename T>
class RecentlyUsed {
 public:
  struct Item {
    uint64_t id;
    uint64_t used_ms;
    T value;
  };

  explicit RecentlyUsed(size_t max_count, uint64_t timeout_ms)
      : max_count_(max_count), timeout_ms_(timeout_ms) {}
  RecentlyUsed(const RecentlyUsed&) = delete;
  RecentlyUsed& operator=(const RecentlyUsed&) = delete;

  // What has this name, or null. Time never goes back.
  T* Use(uint64_t id, uint64_t now_ms) {
    const auto found = places_.find(id);
    if (found == places_.end()) return nullptr;
    found->second->used_ms = now_ms;
    items_.splice(items_.end(), items_, found->second);
    return &found->second->value;
  }
  // The same, but it does not count as a use.
  const T* Find(uint64_t id) const {
    const auto found = places_.find(id);
    return found == places_.end() ? nullptr : &found->second->value;
  }
  // Adds something that is not there, and forgets what has been unused for too long.
  T* Add(uint64_t id, uint64_t now_ms) {
    while (MustForgetOldest(now_ms)) ForgetOldest();
    return Restore(id, now_ms);
  }
  bool MustForgetOldest(uint64_t now_ms) const {
    return !items_.empty() &&
           (items_.size() >= max_count_ || now_ms - items_.front().used_ms > timeout_ms_);
  }
  void ForgetOldest() {
    places_.erase(items_.front().id);
    items_.pop_front();
  }
  // Adds what is in a snapshot, where they are in the order of items().
  T* Restore(uint64_t id, uint64_t used_ms) {
    items_.push_back({id, used_ms, T()});
    places_[id] = std::prev(items_.end());
    return &items_.back().value;
  }
  void Clear() {
    items_.clear();
    places_.clear();
  }

  // Unused for longest first.
  const std::list<Item>& items() const { return items_; }
  std::list<Item>& items() { return items_; }

 private:
  const size_t max_count_;
  const uint64_t timeout_ms_;
  std::list<Item> items_;
  std::unordered_map<uint64_t, typename std::list<Item>::iterator> places_;
};

// A client's session.
struct Session {
  struct Reply {
    Protocol protocol = Protocol::kResp2;
    // Shared with a snapshot that has yet to write it.
    std::shared_ptr<const std::string> text;
  };
  // The number of the last command that was applied, and the replies to it and to those before it.
  uint64_t sequence = 0;
  std::list<Reply> replies;
  size_t reply_bytes = 0;
};

// What a node has proposed.
struct Origin {
  uint64_t ticket = 0;
};

// They are part of what all nodes have to agree on.
inline constexpr uint64_t kSessionTimeoutMs = 60 * 60 * 1000;
inline constexpr size_t kMaxSessions = 10'000;
inline constexpr size_t kMaxOrigins = 1'000;
// Of one session. The last is kept even if it is longer, as far as there is room for such.
inline constexpr size_t kMaxReplies = 100;
inline constexpr size_t kMaxReplyBytes = 64 << 10;
// Of the longer ones in all sessions, besides the last.
inline constexpr size_t kMaxLongReplyBytes = 128 << 20;
// What a session without replies counts for.
inline constexpr uint64_t kSessionBytes = 144;

using Origins = RecentlyUsed<Origin>;

// The sessions, and how many bytes they count for.
class Sessions {
 public:
  using Item = RecentlyUsed<Session>::Item;

  // Both return null if there is no such session.
  Session* Use(uint64_t id, uint64_t now_ms) { return sessions_.Use(id, now_ms); }
  const Session* Find(uint64_t id) const { return sessions_.Find(id); }
  void Open(uint64_t id, uint64_t now_ms);
  // Records the next command of the session that was used last.
  void Store(Session* session, Protocol protocol, std::string_view text);

  // Under a memory limit, sessions get an eighth of it, so that deleting keys always makes room.
  // This drops replies and sessions until they fit.
  void Fit(uint64_t limit);
  // The longest reply that Fit leaves to the session that was used last.
  static uint64_t LongestReply(uint64_t limit);

  // These add what is in a snapshot, in its order.
  Session* Restore(uint64_t id, uint64_t used_ms);
  void RestoreReply(Session* session, Protocol protocol, std::string text);
  void Clear();

  // Unused for longest first.
  const std::list<Item>& items() const { return sessions_.items(); }
  uint64_t bytes() const { return bytes_; }

 private:
  // Leaves so many bytes of long replies to the sessions other than the one that was used last.
  void ForgetLongReplies(uint64_t kept_bytes);
  void ForgetFirstReply(Session* session);
  void ForgetOldest();

  RecentlyUsed<Session> sessions_{kMaxSessions, kSessionTimeoutMs};
  uint64_t bytes_ = 0;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_SESSIONS_H_
