// RESP2, the Redis serialization protocol: requests as a server reads them, replies as it writes
// them, and replies as a client reads them.
//
// The parsers own the bytes that they were given and have not used yet. They take input in pieces
// of any size and hold at most one unfinished request or reply beyond the last piece, so their
// memory is bounded by the limits below; a declared length reserves nothing by itself.
#ifndef RAFT_WASM_REDIS_RESP_H_
#define RAFT_WASM_REDIS_RESP_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace redis {

// The limits Redis has by default, in bytes unless said otherwise.
inline constexpr size_t kMaxLineSize = 64 * 1024;
inline constexpr int64_t kMaxBulkSize = int64_t{512} * 1024 * 1024;
inline constexpr int64_t kMaxArgumentCount = 1024 * 1024;
inline constexpr size_t kMaxRequestSize = size_t{1024} * 1024 * 1024;
// The limits until a client has authenticated.
inline constexpr size_t kMaxUnauthenticatedBulkSize = 16 * 1024;
inline constexpr int64_t kMaxUnauthenticatedArgumentCount = 10;
// The buffer that an idle connection keeps, in each direction.
inline constexpr size_t kKeptCapacity = 256;

// A command's name and its arguments.
using Arguments = std::vector<std::string>;

// Splits a line of text as Redis does for inline commands: words between blanks, "double quotes"
// with \n \r \t \b \a \xHH escapes, 'single quotes' with \' only. Nothing when a quote is not
// closed, or when something other than a blank follows a closing quote.
std::optional<Arguments> SplitLine(std::string_view line);

// `bytes` in double quotes, with escapes wherever a byte is not printable ASCII: the inverse of
// SplitLine for one word.
std::string Quote(std::string_view bytes);

// Reads requests: arrays of bulk strings, or inline commands.
class RequestParser {
 public:
  enum class Outcome {
    kRequest,     // *request was filled
    kIncomplete,  // more input is needed
    kTooLarge,    // a request was larger than the limit, and is skipped
    kError,       // a protocol error, final: see error()
  };

  // `max_request_size` is for the arguments of a request together.
  explicit RequestParser(size_t max_request_size = kMaxRequestSize)
      : max_request_size_(max_request_size), next_max_request_size_(max_request_size) {}

  void Append(std::string_view bytes) { buffer_.append(bytes); }

  // Without authentication the lower limits apply. The default is true.
  void set_authenticated(bool authenticated) { authenticated_ = authenticated; }
  // Applies from the next request on.
  void set_max_request_size(size_t size) { next_max_request_size_ = size; }
  // Asked for a higher limit when a request passes the present one.
  void set_raise_limit(std::function<size_t()> raise) { raise_limit_ = std::move(raise); }
  // Bytes that have not been parsed yet, and the memory of the buffer.
  size_t buffered() const { return Rest().size(); }
  size_t capacity() const { return buffer_.capacity(); }
  // Bytes of the arguments of the request that is arriving.
  uint64_t argument_bytes() const { return request_size_ - bulk_missing_.value_or(0); }
  // All the memory that the parser holds.
  size_t memory() const {
    return buffer_.capacity() + bulk_.capacity() + arguments_.capacity() * sizeof(std::string) +
           stored_bytes_;
  }
  // The memory that the argument that is arriving still needs, which Reserve takes.
  size_t lacking() const;
  void Reserve();
  // How many bytes can be appended without taking memory for long.
  size_t expected() const {
    return bulk_missing_.has_value() && lacking() == 0 ? *bulk_missing_ + 2 : 0;
  }

  // Takes the next request off the input. Empty requests are skipped, as Redis does.
  Outcome Next(Arguments* request);

  // The sentence of the protocol error, as Redis words it, without the "-ERR " in front.
  const std::string& error() const { return error_; }

 private:
  Outcome Fail(std::string error);
  std::string_view Rest() const { return std::string_view(buffer_).substr(position_); }
  bool IsKept() const { return request_size_ <= max_request_size_; }
  void Consume(size_t count);
  Outcome NextInline(Arguments* request);
  Outcome NextArray(Arguments* request);

  size_t max_request_size_;
  size_t next_max_request_size_;
  std::function<size_t()> raise_limit_;
  bool authenticated_ = true;
  std::string buffer_;
  size_t position_ = 0;                 // what lies before it in buffer_ is used up
  int64_t missing_arguments_ = 0;       // of the array being read; 0 between requests
  std::optional<size_t> bulk_missing_;  // what has yet to come of the argument being read
  std::string bulk_;                    // what has come of it
  Arguments arguments_;                 // arguments read so far; none if they are too large
  uint64_t request_size_ = 0;           // their sizes, summed: in a tab more than a size_t holds
  size_t stored_bytes_ = 0;             // the memory of their contents
  std::string error_;
};

// Writers of replies: each appends one reply, or an array's head, to *out.
void AppendSimpleString(std::string_view text, std::string* out);
void AppendError(std::string_view text, std::string* out);
void AppendInteger(int64_t value, std::string* out);
void AppendBulkString(std::string_view bytes, std::string* out);
void AppendNull(std::string* out);
void AppendArrayHeader(size_t count, std::string* out);
// What begins with a type and a number: arrays, and the maps and sets of RESP3.
void AppendHeader(char type, size_t count, std::string* out);

// A request as an array of bulk strings.
std::string EncodeRequest(const Arguments& arguments);

// A reply as a client reads it.
struct Reply {
  enum class Type { kSimpleString, kError, kInteger, kBulkString, kNull, kArray };
  Type type = Type::kNull;
  std::string text;             // simple strings, errors and bulk strings
  int64_t integer = 0;          // integers
  std::vector<Reply> elements;  // arrays
};

// Reads replies.
class ReplyParser {
 public:
  enum class Outcome { kReply, kIncomplete, kError };

  void Append(std::string_view bytes) { buffer_.append(bytes); }
  // Takes the next reply off the input. kError means that the peer does not speak RESP2; final.
  Outcome Next(Reply* reply);

 private:
  static Outcome Parse(std::string_view* input, int depth, Reply* reply);

  std::string buffer_;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_RESP_H_
