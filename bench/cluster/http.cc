#include <cstdlib>

#include "bench/cluster/conversation.h"

namespace {

class Http : public Conversation {
 public:
  void Write(std::string_view /*key*/, std::string_view /*value*/, std::string* output) override {
    output->append("GET / HTTP/1.1\r\nHost: server\r\n\r\n");
  }

  Outcome Take(std::string* input, std::string* /*output*/) override {
    constexpr std::string_view kEnd = "\r\n\r\n";
    constexpr std::string_view kLength = "\r\nContent-Length: ";
    const size_t end = input->find(kEnd);
    if (end == std::string::npos) return Outcome::kNone;
    const size_t length = input->find(kLength);
    if (!input->starts_with("HTTP/1.1 200 ") || length > end) return Outcome::kFailed;
    const size_t size =
        end + kEnd.size() + std::strtoul(input->c_str() + length + kLength.size(), nullptr, 10);
    if (input->size() < size) return Outcome::kNone;
    input->erase(0, size);
    return Outcome::kWritten;
  }
};

}  // namespace

std::unique_ptr<Conversation> TalkHttp() { return std::make_unique<Http>(); }
