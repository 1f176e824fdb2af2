#include "raft-wasm/peer/frame.h"

#include <algorithm>
#include <utility>

#include "raft-core/encoding.h"
#include "raft-core/message_codec.h"
#include "raft-core/text.h"
#include "raft-storage/crc32c.h"

namespace raftd {
namespace {

constexpr std::string_view kMagic = "RAFTD\n";
constexpr size_t kOpeningSize = kMagic.size() + 2;
// The size of the payload, a checksum of all else, and the type.
constexpr size_t kSizeBytes = 4;
constexpr size_t kChecksumBytes = 4;
constexpr size_t kHeaderSize = kSizeBytes + kChecksumBytes + 1;
// A buffer that was once large gives its memory back.
constexpr size_t kKeptFrameCapacity = 1 << 20;

uint32_t Checksum(std::string_view frame) {
  return raft::Crc32c(frame.substr(kSizeBytes + kChecksumBytes),
                      raft::Crc32c(frame.substr(0, kSizeBytes)));
}

// Appends a header without its numbers and returns where it begins.
size_t BeginFrame(FrameType type, std::string* out) {
  const size_t start = out->size();
  out->append(kSizeBytes + kChecksumBytes, '\0');
  out->push_back(static_cast<char>(type));
  return start;
}

void PutNumber(uint64_t number, size_t place, std::string* out) {
  std::string encoded;
  raft::AppendUnsigned(number, 4, &encoded);
  std::copy(encoded.begin(), encoded.end(), out->begin() + static_cast<std::ptrdiff_t>(place));
}

void EndFrame(size_t start, std::string* out) {
  PutNumber(out->size() - start - kHeaderSize, start, out);
  PutNumber(Checksum(std::string_view(*out).substr(start)), start + kSizeBytes, out);
}

std::string Versions(uint64_t oldest, uint64_t newest) {
  return oldest == newest ? raft::Cat("version ", newest)
                          : raft::Cat("versions ", oldest, " to ", newest);
}

}  // namespace

void AppendOpening(std::string* out, uint8_t version) {
  out->append(kMagic);
  raft::AppendUnsigned(version, 1, out);
  raft::AppendUnsigned(version, 1, out);
}

void AppendFrame(FrameType type, std::string_view payload, std::string* out) {
  const size_t start = BeginFrame(type, out);
  out->append(payload);
  EndFrame(start, out);
}

void AppendMessage(const raft::Message& message, std::string* out) {
  // A string that grew by itself would take twice the size of a large entry.
  constexpr size_t kOtherBytes = 256;
  size_t bytes = 0;
  for (const raft::Entry& entry : message.entries) bytes += entry.data.size() + kOtherBytes / 8;
  if (bytes > kKeptFrameCapacity) out->reserve(out->size() + bytes + kOtherBytes);
  const size_t start = BeginFrame(FrameType::kMessage, out);
  raft::EncodeMessage(message, out);
  EndFrame(start, out);
}

void AppendHello(const Hello& hello, std::string* out) {
  const size_t start = BeginFrame(FrameType::kHello, out);
  raft::AppendVarint(hello.cluster.size(), out);
  out->append(hello.cluster);
  raft::AppendVarint(hello.sender.value(), out);
  raft::AppendVarint(hello.receiver.value(), out);
  raft::AppendUnsigned(hello.incarnation, 8, out);
  EndFrame(start, out);
}

raft::Status DecodeHello(std::string_view payload, Hello* hello) {
  raft::Decoder decoder(payload);
  hello->cluster = decoder.Take(decoder.Varint());
  hello->sender = raft::NodeId(decoder.Varint());
  hello->receiver = raft::NodeId(decoder.Varint());
  hello->incarnation = decoder.Unsigned(8);
  const bool valid = decoder.ok() && decoder.rest().empty() && raft::IsNode(hello->sender);
  return valid ? raft::Status::Ok()
               : raft::Status(raft::StatusCode::kMalformed, "a malformed greeting");
}

FrameReader::Outcome FrameReader::Next(FrameType* type, std::string_view* payload) {
  if (!problem_.empty()) return Outcome::kFailed;
  if (!opened_) {
    const Outcome outcome = TakeOpening();
    if (!opened_) return outcome;
  }
  // Moving the rest forward only when at least as much was taken keeps the cost linear.
  if (taken_ >= buffer_.size() - taken_) {
    buffer_.erase(0, taken_);
    taken_ = 0;
    if (buffer_.empty() && buffer_.capacity() > kKeptFrameCapacity) std::string().swap(buffer_);
  }
  const std::string_view rest = std::string_view(buffer_).substr(taken_);
  if (rest.size() < kHeaderSize) return Outcome::kNone;
  const uint64_t size = raft::ReadUnsigned(rest.substr(0, kSizeBytes));
  if (size > max_payload_)
    return Fail(raft::Cat("a frame of ", size, " bytes, which exceeds the limit"));
  if (rest.size() < kHeaderSize + size) {
    // As in AppendMessage. The last read may bring the beginning of the next frame too.
    constexpr size_t kLargestReserved = 128 << 20;
    const size_t needed = taken_ + static_cast<size_t>(size) + (128 << 10);
    if (size > kKeptFrameCapacity && size < kLargestReserved && needed > buffer_.capacity()) {
      std::string grown;
      grown.reserve(needed);
      buffer_.swap(grown.append(buffer_));
    }
    return Outcome::kNone;
  }
  const std::string_view frame = rest.substr(0, kHeaderSize + size);
  if (Checksum(frame) != raft::ReadUnsigned(frame.substr(kSizeBytes, kChecksumBytes))) {
    return Fail("a frame with a wrong checksum");
  }
  taken_ += frame.size();
  *type = static_cast<FrameType>(frame[kHeaderSize - 1]);
  *payload = frame.substr(kHeaderSize);
  return Outcome::kFrame;
}

std::string_view FrameReader::Incomplete(FrameType type) const {
  const std::string_view rest = std::string_view(buffer_).substr(taken_);
  const bool matches =
      rest.size() > kHeaderSize && rest[kHeaderSize - 1] == static_cast<char>(type);
  return matches ? rest.substr(kHeaderSize) : std::string_view();
}

FrameReader::Outcome FrameReader::TakeOpening() {
  const std::string_view start = std::string_view(buffer_).substr(0, kMagic.size());
  if (start != kMagic.substr(0, start.size())) {
    return Fail("another protocol; this port is only for raftd peers");
  }
  if (buffer_.size() < kOpeningSize) return Outcome::kNone;
  const uint64_t oldest = raft::ReadUnsigned(buffer_.substr(kMagic.size(), 1));
  const uint64_t newest = raft::ReadUnsigned(buffer_.substr(kMagic.size() + 1, 1));
  if (oldest > kVersionWithSecret || newest < kVersionWithoutSecret || oldest > newest) {
    return Fail(raft::Cat(
        Versions(oldest, newest), " of the protocol between nodes; this node has ",
        Versions(kVersionWithoutSecret, kVersionWithSecret), ", so update the older program"));
  }
  taken_ = kOpeningSize;
  opened_ = true;
  oldest_ = oldest;
  newest_ = newest;
  return Outcome::kNone;
}

FrameReader::Outcome FrameReader::Fail(std::string problem) {
  problem_ = std::move(problem);
  buffer_.clear();
  taken_ = 0;
  return Outcome::kFailed;
}

}  // namespace raftd
