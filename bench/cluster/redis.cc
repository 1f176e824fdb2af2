#include "bench/cluster/conversation.h"

namespace {

void AppendArgument(std::string_view argument, std::string* output) {
  output->append("$").append(std::to_string(argument.size())).append("\r\n");
  output->append(argument).append("\r\n");
}

class Redis : public Conversation {
 public:
  void Write(std::string_view key, std::string_view value, std::string* output) override {
    output->append("*3\r\n");
    AppendArgument("SET", output);
    AppendArgument(key, output);
    AppendArgument(value, output);
  }

  Outcome Take(std::string* input, std::string*) override { return TakeAnswer("+OK\r\n", input); }
};

}  // namespace

std::unique_ptr<Conversation> TalkToRedis() { return std::make_unique<Redis>(); }
