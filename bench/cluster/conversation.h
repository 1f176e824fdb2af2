// Conversation: what one client and a key-value store say to each other over a connection, as
// bytes. The client writes one value, waits for the answer, and writes the next.
#ifndef BENCH_CLUSTER_CONVERSATION_H_
#define BENCH_CLUSTER_CONVERSATION_H_

#include <memory>
#include <string>
#include <string_view>

class Conversation {
 public:
  enum class Outcome {
    // More has to arrive.
    kNone,
    kWritten,
    // The store refused the write, or speaks another protocol.
    kFailed,
  };

  virtual ~Conversation() = default;
  // Appends what gives the key this value.
  virtual void Write(std::string_view key, std::string_view value, std::string* output) = 0;
  // Takes what has arrived off the input, up to the answer. What the protocol itself wants to be
  // answered is appended to *output.
  virtual Outcome Take(std::string* input, std::string* output) = 0;

 protected:
  // For protocols whose answer is always the same.
  static Outcome TakeAnswer(std::string_view answer, std::string* input) {
    const std::string_view begun = std::string_view(*input).substr(0, answer.size());
    if (!answer.starts_with(begun)) return Outcome::kFailed;
    if (begun.size() < answer.size()) return Outcome::kNone;
    input->erase(0, answer.size());
    return Outcome::kWritten;
  }
};

// SET, in the Redis protocol.
std::unique_ptr<Conversation> TalkToRedis();
// Put, in etcd's own protocol: gRPC.
std::unique_ptr<Conversation> TalkToEtcd();
// set, in memcached's text protocol.
std::unique_ptr<Conversation> TalkToMemcached();
// No write: GET /, from a web server that names the length of its answer.
std::unique_ptr<Conversation> TalkHttp();

#endif  // BENCH_CLUSTER_CONVERSATION_H_
