#include "raft-wasm/redis/sessions.h"

#include "raft-wasm/redis/value.h"

namespace redis {
namespace {

constexpr uint64_t kStoredReplyBytes = 112;

uint64_t ShareOf(uint64_t limit) { return limit / 8; }

}  // namespace

void Sessions::Open(uint64_t id, uint64_t now_ms) {
  if (Use(id, now_ms) != nullptr) return;
  while (sessions_.MustForgetOldest(now_ms)) ForgetOldest();
  Restore(id, now_ms);
}

Session* Sessions::Restore(uint64_t id, uint64_t used_ms) {
  bytes_ += kSessionBytes;
  return sessions_.Restore(id, used_ms);
}

void Sessions::RestoreReply(Session* session, Protocol protocol, std::string text) {
  session->reply_bytes += text.size();
  bytes_ += kStoredReplyBytes + StringBytes(text.size());
  session->replies.push_back({protocol, std::make_shared<const std::string>(std::move(text))});
}

void Sessions::Store(Session* session, Protocol protocol, std::string_view text) {
  ++session->sequence;
  RestoreReply(session, protocol, std::string(text));
  while (session->replies.size() > 1 &&
         (session->replies.size() > kMaxReplies || session->reply_bytes > kMaxReplyBytes)) {
    ForgetFirstReply(session);
  }
  if (session->reply_bytes > kMaxReplyBytes) ForgetLongReplies(kMaxLongReplyBytes);
}

void Sessions::ForgetLongReplies(uint64_t kept_bytes) {
  uint64_t others = 0;
  for (auto item = std::next(sessions_.items().rbegin()); item != sessions_.items().rend();
       ++item) {
    Session& session = item->value;
    if (session.reply_bytes <= kMaxReplyBytes) continue;
    if (others + session.reply_bytes <= kept_bytes) {
      others += session.reply_bytes;
    } else {
      while (!session.replies.empty()) ForgetFirstReply(&session);
    }
  }
}

uint64_t Sessions::LongestReply(uint64_t limit) { return ShareOf(limit) / 3; }

void Sessions::Fit(uint64_t limit) {
  const uint64_t share = ShareOf(limit);
  while (items().size() > 1 && items().size() * kSessionBytes > share / 4) ForgetOldest();
  if (bytes_ <= share) return;
  // One long reply would otherwise take the place of thousands of short ones.
  ForgetLongReplies(share / 4);
  // More than necessary is dropped, so that few commands have to walk through all sessions.
  for (auto& item : sessions_.items()) {
    while (bytes_ > share - share / 4 && !item.value.replies.empty()) ForgetFirstReply(&item.value);
  }
}

void Sessions::ForgetFirstReply(Session* session) {
  const size_t size = session->replies.front().text->size();
  session->reply_bytes -= size;
  bytes_ -= kStoredReplyBytes + StringBytes(size);
  session->replies.pop_front();
}

void Sessions::ForgetOldest() {
  Session& session = sessions_.items().front().value;
  while (!session.replies.empty()) ForgetFirstReply(&session);
  bytes_ -= kSessionBytes;
  sessions_.ForgetOldest();
}

void Sessions::Clear() {
  sessions_.Clear();
  bytes_ = 0;
}

}  // namespace redis
