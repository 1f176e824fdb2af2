#include "raft-wasm/http/request.h"

#include <llhttp.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "raft-wasm/redis/text.h"

namespace raftd {
namespace {

// The request line and all headers together.
constexpr size_t kMaxHeadBytes = 16 << 10;
constexpr int kBadRequest = 400;
constexpr int kHeadTooLarge = 431;

bool IsAscii(char byte) { return static_cast<unsigned char>(byte) < 0x80; }

// A byte that may have to be spelled otherwise for llhttp, or all that comes before the next one.
std::string_view FirstPiece(std::string_view bytes) {
  const auto end = std::find_if(bytes.begin(), bytes.end(),
                                [](char byte) { return byte == '\n' || !IsAscii(byte); });
  return bytes.substr(0, std::max<size_t>(static_cast<size_t>(end - bytes.begin()), 1));
}

}  // namespace

struct HttpRequestReader::Parser {
  llhttp_t state;
  llhttp_settings_t settings;
  // What there is of the request that arrives.
  HttpRequest request;
  std::string header;
  size_t head_bytes = 0;
  bool in_target = false;
  bool in_body = false;
  char last_byte = 0;
  std::deque<HttpRequest>* requests = nullptr;

  static Parser* Of(llhttp_t* state) { return static_cast<Parser*>(state->data); }
  // Returns what a callback has to: not 0 ends the parsing.
  int Take(const char* at, size_t size, std::string* text) {
    head_bytes += size;
    if (head_bytes > kMaxHeadBytes) return HPE_USER;
    if (text != nullptr) text->append(at, size);
    return HPE_OK;
  }

  // Where the value of the current header belongs; null if it is dropped.
  std::string* KeptValue() {
    if (redis::EqualIgnoringCase(header, "host")) return &request.host;
    return redis::EqualIgnoringCase(header, "origin") ? &request.origin : nullptr;
  }

  // What people type has lines without CR and targets that are not ASCII, which each version of
  // llhttp takes otherwise. Returns whether all is well.
  bool ParseTyped(std::string_view piece) {
    if (piece == "\n" && last_byte != '\r' && !in_body) return Parse("\r\n");
    if (IsAscii(piece.front()) || !in_target) return Parse(piece);
    char escaped[sizeof "%FF"];
    std::snprintf(escaped, sizeof escaped, "%%%02X", static_cast<unsigned char>(piece.front()));
    return Parse(escaped);
  }

  bool Parse(std::string_view bytes) {
    const char* const end = bytes.data() + bytes.size();
    last_byte = bytes.back();
    llhttp_errno_t error = llhttp_execute(&state, bytes.data(), bytes.size());
    // Whoever offers another protocol, as Java does with HTTP/2, is answered in this one and stays.
    while (error == HPE_PAUSED_UPGRADE) {
      const char* const rest = llhttp_get_error_pos(&state);
      llhttp_resume_after_upgrade(&state);
      error = llhttp_execute(&state, rest, static_cast<size_t>(end - rest));
    }
    return error == HPE_OK;
  }
};

HttpRequestReader::HttpRequestReader() : parser_(std::make_unique<Parser>()) {
  llhttp_settings_t& settings = parser_->settings;
  llhttp_settings_init(&settings);
  settings.on_message_begin = [](llhttp_t* state) {
    Parser* const parser = Parser::Of(state);
    parser->request = {};
    parser->header.clear();
    parser->head_bytes = 0;
    return 0;
  };
  settings.on_url = [](llhttp_t* state, const char* at, size_t size) {
    Parser* const parser = Parser::Of(state);
    parser->in_target = true;
    return parser->Take(at, size, &parser->request.target);
  };
  settings.on_url_complete = [](llhttp_t* state) {
    Parser::Of(state)->in_target = false;
    return 0;
  };
  settings.on_header_field = [](llhttp_t* state, const char* at, size_t size) {
    Parser* const parser = Parser::Of(state);
    return parser->Take(at, size, &parser->header);
  };
  // Lenient, llhttp would take a space before the colon, which a proxy may read otherwise.
  settings.on_header_field_complete = [](llhttp_t* state) {
    Parser* const parser = Parser::Of(state);
    // Repeated headers form a list, which is no valid host or origin.
    std::string* const value = parser->KeptValue();
    if (value != nullptr && !value->empty()) value->push_back(',');
    return parser->header.ends_with(' ') ? -1 : 0;
  };
  settings.on_header_value = [](llhttp_t* state, const char* at, size_t size) {
    Parser* const parser = Parser::Of(state);
    return parser->Take(at, size, parser->KeptValue());
  };
  settings.on_header_value_complete = [](llhttp_t* state) {
    Parser::Of(state)->header.clear();
    return 0;
  };
  settings.on_headers_complete = [](llhttp_t* state) {
    Parser::Of(state)->in_body = true;
    return 0;
  };
  settings.on_message_complete = [](llhttp_t* state) {
    Parser* const parser = Parser::Of(state);
    parser->in_body = false;
    parser->request.method = llhttp_method_name(static_cast<llhttp_method_t>(state->method));
    parser->request.keep_alive = llhttp_should_keep_alive(state) != 0;
    parser->requests->push_back(std::move(parser->request));
    return 0;
  };
  llhttp_init(&parser_->state, HTTP_REQUEST, &settings);
  // What follows the last request must not cost it its answer, and a header may be folded.
  llhttp_set_lenient_data_after_close(&parser_->state, 1);
  llhttp_set_lenient_headers(&parser_->state, 1);
  parser_->state.data = parser_.get();
}

HttpRequestReader::~HttpRequestReader() = default;

int HttpRequestReader::Receive(std::string_view bytes, std::deque<HttpRequest>* requests) {
  parser_->requests = requests;
  while (!bytes.empty()) {
    const std::string_view piece = FirstPiece(bytes);
    bytes.remove_prefix(piece.size());
    if (!parser_->ParseTyped(piece)) {
      return parser_->head_bytes > kMaxHeadBytes ? kHeadTooLarge : kBadRequest;
    }
  }
  return 0;
}

}  // namespace raftd
