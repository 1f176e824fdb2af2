#include "bench/cluster/conversation.h"

namespace {

class Memcached : public Conversation {
 public:
  void Write(std::string_view key, std::string_view value, std::string* output) override {
    output->append("set ").append(key).append(" 0 0 ").append(std::to_string(value.size()));
    output->append("\r\n").append(value).append("\r\n");
  }

  Outcome Take(std::string* input, std::string* /*output*/) override {
    return TakeAnswer("STORED\r\n", input);
  }
};

}  // namespace

std::unique_ptr<Conversation> TalkToMemcached() { return std::make_unique<Memcached>(); }
