// As much of HTTP/2 (RFC 9113), gRPC and protocol buffers as a Put takes. What a client library
// would do besides costs processor time that the store is measured with.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "bench/cluster/conversation.h"

namespace {

constexpr std::string_view kPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
constexpr size_t kFrameHeaderSize = 9;
// What comes before a message of gRPC: whether it is compressed, and its size.
constexpr size_t kMessageHeaderSize = 5;
// The protocol's defaults. etcd enlarges the windows, but not the frames.
constexpr int64_t kMaxFrameSize = 16'384;
constexpr int64_t kDefaultWindow = 65'535;
constexpr size_t kSettingSize = 6;
constexpr uint64_t kInitialWindowSetting = 4;

enum FrameType : uint8_t {
  kData = 0,
  kHeaders = 1,
  kResetStream = 3,
  kSettings = 4,
  kPing = 6,
  kGoAway = 7,
  kWindowUpdate = 8,
};

constexpr uint8_t kAcknowledges = 1;
constexpr uint8_t kEndStream = 1;
constexpr uint8_t kEndHeaders = 4;

void AppendBigEndian(uint64_t number, size_t bytes, std::string* output) {
  while (bytes-- > 0) output->push_back(static_cast<char>(number >> 8 * bytes));
}

uint64_t ReadBigEndian(std::string_view bytes) {
  uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

void AppendFrame(FrameType type, uint8_t flags, uint32_t stream, std::string_view payload,
                 std::string* output) {
  AppendBigEndian(payload.size(), 3, output);
  AppendBigEndian(type, 1, output);
  AppendBigEndian(flags, 1, output);
  AppendBigEndian(stream, 4, output);
  output->append(payload);
}

// A text of HPACK (RFC 7541), shorter than 127 bytes.
std::string Text(std::string_view text) {
  return static_cast<char>(text.size()) + std::string(text);
}

// The headers of each request. Numbers stand for names and fields of HPACK's own table.
std::string RequestHeaders() {
  return std::string("\x83\x86\x04", 3) + Text("/etcdserverpb.KV/Put") + "\x01" +
         Text("127.0.0.1") + std::string("\x0f\x10", 2) + Text("application/grpc") +
         std::string(1, '\0') + Text("te") + Text("trailers");
}

// A field of a protocol buffer that is a string of bytes.
void AppendField(int number, std::string_view bytes, std::string* output) {
  output->push_back(static_cast<char>(number << 3 | 2));
  size_t size = bytes.size();
  for (; size >= 0x80; size >>= 7) output->push_back(static_cast<char>(size | 0x80));
  output->push_back(static_cast<char>(size));
  output->append(bytes);
}

class Etcd : public Conversation {
 public:
  void Write(std::string_view key, std::string_view value, std::string* output) override {
    if (stream_ == 0) {
      output->append(kPreface);
      AppendFrame(kSettings, 0, 0, {}, output);
      // Answers are so short that they never fill all that may be allowed at once.
      std::string window;
      AppendBigEndian((uint32_t{1} << 31) - (uint32_t{1} << 16), 4, &window);
      AppendFrame(kWindowUpdate, 0, 0, window, output);
      stream_ = 1;
    } else {
      stream_ += 2;
    }
    written_ = false;
    AppendFrame(kHeaders, kEndHeaders, stream_, headers_, output);
    std::string put;
    AppendField(1, key, &put);
    AppendField(2, value, &put);
    message_.assign(1, '\0');
    AppendBigEndian(put.size(), 4, &message_);
    unsent_ = message_.append(put);
    stream_window_ = initial_window_;
    SendData(output);
  }

  Outcome Take(std::string* input, std::string* output) override {
    while (input->size() >= kFrameHeaderSize) {
      const std::string_view frame = *input;
      const size_t size = ReadBigEndian(frame.substr(0, 3));
      if (frame.size() < kFrameHeaderSize + size) break;
      const auto type = static_cast<FrameType>(frame[3]);
      const uint8_t flags = static_cast<uint8_t>(frame[4]);
      const std::string_view payload = frame.substr(kFrameHeaderSize, size);
      if (type == kResetStream || type == kGoAway) return Outcome::kFailed;
      if ((type == kSettings || type == kPing) && (flags & kAcknowledges) == 0) {
        AppendFrame(type, kAcknowledges, 0, type == kPing ? payload : std::string_view(), output);
      }
      if (type == kSettings) TakeSettings(payload);
      if (type == kWindowUpdate) {
        const uint64_t stream = ReadBigEndian(frame.substr(5, 4));
        const auto increment = static_cast<int64_t>(ReadBigEndian(payload));
        if (stream == 0) connection_window_ += increment;
        if (stream == stream_) stream_window_ += increment;
      }
      // An error comes without a message.
      written_ |= type == kData && size > kMessageHeaderSize;
      const bool ends = (type == kData || type == kHeaders) && (flags & kEndStream) != 0;
      input->erase(0, kFrameHeaderSize + size);
      if (ends) return written_ ? Outcome::kWritten : Outcome::kFailed;
    }
    SendData(output);
    return Outcome::kNone;
  }

 private:
  // Appends as much of the request as flow control allows.
  void SendData(std::string* output) {
    for (;;) {
      const int64_t size = std::min({static_cast<int64_t>(unsent_.size()), kMaxFrameSize,
                                     connection_window_, stream_window_});
      if (size <= 0) return;
      const std::string_view data = unsent_.substr(0, static_cast<size_t>(size));
      unsent_.remove_prefix(data.size());
      connection_window_ -= size;
      stream_window_ -= size;
      AppendFrame(kData, unsent_.empty() ? kEndStream : 0, stream_, data, output);
    }
  }

  void TakeSettings(std::string_view settings) {
    for (; settings.size() >= kSettingSize; settings.remove_prefix(kSettingSize)) {
      if (ReadBigEndian(settings.substr(0, 2)) != kInitialWindowSetting) continue;
      const auto window = static_cast<int64_t>(ReadBigEndian(settings.substr(2, 4)));
      stream_window_ += window - initial_window_;
      initial_window_ = window;
    }
  }

  const std::string headers_ = RequestHeaders();
  // Of the last request; clients have odd numbers.
  uint32_t stream_ = 0;
  bool written_ = false;
  // The last request, and its end that waits for a window.
  std::string message_;
  std::string_view unsent_;
  int64_t initial_window_ = kDefaultWindow;
  int64_t connection_window_ = kDefaultWindow;
  int64_t stream_window_ = 0;
};

}  // namespace

std::unique_ptr<Conversation> TalkToEtcd() { return std::make_unique<Etcd>(); }
