// ReplyWriter: replies in the version of the protocol that a client speaks.
#ifndef RAFT_WASM_REDIS_REPLY_H_
#define RAFT_WASM_REDIS_REPLY_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "raft-wasm/redis/resp.h"

namespace redis {

// 2 and 3 as in HELLO.
enum class Protocol : uint8_t { kResp2 = 2, kResp3 = 3 };

// Appends replies to a string, which is borrowed; to none if nobody will read them.
class ReplyWriter {
 public:
  static constexpr size_t kNoLimit = std::numeric_limits<size_t>::max();

  ReplyWriter(Protocol protocol, std::string* out) : protocol_(protocol), out_(out) {}

  Protocol protocol() const { return protocol_; }
  // Begins the reply to a command. It is cut where the text would become longer than `limit`: the
  // rest is left out. A short reply that has no bulk string is never cut.
  void set_limit(size_t limit) {
    limit_ = limit;
    limit_for_others_ = std::max(limit, (out_ == nullptr ? 0 : out_->size()) + kShortReplySize);
    is_cut_ = false;
  }
  // The same, but only a bulk string cuts the reply.
  void set_limit_for_strings(size_t limit) {
    set_limit(limit);
    limit_for_others_ = kNoLimit;
  }
  bool is_cut() const { return is_cut_; }
  // Says that about so many bytes will follow, so that they need only one allocation.
  void Expect(uint64_t bytes) {
    if (!Takes() || bytes <= out_->capacity() * 2 || out_->size() + bytes > limit_) return;
    out_->reserve(out_->size() + static_cast<size_t>(bytes));
  }
  // For what was encoded elsewhere.
  std::string* out() const { return out_; }

  void Ok() { SimpleString("OK"); }
  void SimpleString(std::string_view text) {
    if (Takes()) AppendSimpleString(text, out_);
  }
  // `text` begins with the kind of the error, such as "ERR ".
  void Error(std::string_view text) {
    if (Takes()) AppendError(text, out_);
  }
  void Integer(int64_t value) {
    if (Takes()) AppendInteger(value, out_);
  }
  void Size(size_t size) { Integer(static_cast<int64_t>(size)); }
  void BulkString(std::string_view bytes) {
    if (out_ == nullptr) return;
    is_cut_ = is_cut_ || out_->size() > limit_ || bytes.size() > limit_ - out_->size();
    if (!is_cut_) AppendBulkString(bytes, out_);
  }
  void Null() { Raw("$-1\r\n", "_\r\n"); }
  // Where an array was to be expected.
  void NullArray() { Raw("*-1\r\n", "_\r\n"); }
  void Array(size_t count) { Header('*', count); }
  // A list of pairs of keys and values.
  void Map(size_t count) {
    if (protocol_ == Protocol::kResp3) {
      Header('%', count);
    } else {
      Header('*', 2 * count);
    }
  }
  void Set(size_t count) { Header(protocol_ == Protocol::kResp3 ? '~' : '*', count); }
  // Text for people.
  void Verbatim(std::string_view text);

 private:
  static constexpr size_t kShortReplySize = 128;

  // Whether to append something other than a bulk string.
  bool Takes() {
    if (out_ == nullptr) return false;
    is_cut_ = is_cut_ || out_->size() > limit_for_others_;
    return !is_cut_;
  }
  void Raw(std::string_view resp2, std::string_view resp3) {
    if (Takes()) out_->append(protocol_ == Protocol::kResp3 ? resp3 : resp2);
  }
  void Header(char type, size_t count) {
    if (Takes()) AppendHeader(type, count, out_);
  }

  const Protocol protocol_;
  std::string* const out_;
  size_t limit_ = kNoLimit;
  size_t limit_for_others_ = kNoLimit;
  bool is_cut_ = false;
};

// Appends a reply that a ReplyWriter made for one version as another version has it. What RESP2
// cannot tell apart stays as it was: a map becomes a list, and no list a map. False if it is no
// reply; *out is then as before.
bool Translate(std::string_view reply, Protocol to, std::string* out);

}  // namespace redis

#endif  // RAFT_WASM_REDIS_REPLY_H_
