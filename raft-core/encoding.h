// Numbers as bytes, for files and for messages between nodes, and a decoder for what may have been
// damaged or forged.
#ifndef RAFT_CORE_ENCODING_H_
#define RAFT_CORE_ENCODING_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace raft {

// Appends `value` to *out in `bytes` bytes, of which there are at most 8, least significant first;
// higher ones are cut off.
inline void AppendUnsigned(uint64_t value, size_t bytes, std::string* out) {
  char encoded[8];
  for (size_t i = 0; i < sizeof(encoded); ++i) encoded[i] = static_cast<char>(value >> (8 * i));
  out->append(encoded, bytes);
}

// The number whose encoding is `bytes`, of which there are at most 8.
inline uint64_t ReadUnsigned(std::string_view bytes) {
  uint64_t value = 0;
  for (size_t i = bytes.size(); i > 0; --i) value = value << 8 | static_cast<uint8_t>(bytes[i - 1]);
  return value;
}

// Appends `value` to *out as a varint: 7 bits in each byte, least significant first. The highest
// bit says that another byte follows.
inline void AppendVarint(uint64_t value, std::string* out) {
  for (; value > 0x7F; value >>= 7) out->push_back(static_cast<char>(value | 0x80));
  out->push_back(static_cast<char>(value));
}

// Takes values off the beginning of some bytes, which must outlive it. At the first value that is
// not there or not valid it fails for good; from then on every value is 0 or empty.
class Decoder {
 public:
  explicit Decoder(std::string_view bytes) : rest_(bytes) {}

  bool ok() const { return ok_; }
  // What was not taken yet.
  std::string_view rest() const { return rest_; }

  std::string_view Take(uint64_t size) {
    if (size > rest_.size()) return Fail();
    const std::string_view taken = rest_.substr(0, static_cast<size_t>(size));
    rest_.remove_prefix(taken.size());
    return taken;
  }
  // A number of at most 8 bytes. Values above `max` are not valid.
  uint64_t Unsigned(size_t bytes, uint64_t max = ~uint64_t{0}) {
    const uint64_t value = ReadUnsigned(Take(bytes));
    if (value <= max) return value;
    Fail();
    return 0;
  }
  // Only the shortest encoding of a number is valid.
  uint64_t Varint() {
    uint64_t value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const uint64_t byte = Unsigned(1);
      const uint64_t bits = byte & 0x7F;
      value |= bits << shift;
      if (byte != bits) continue;
      if (value >> shift == bits && (bits != 0 || shift == 0)) return value;
      break;
    }
    Fail();
    return 0;
  }

 private:
  std::string_view Fail() {
    ok_ = false;
    rest_ = {};
    return {};
  }

  std::string_view rest_;
  bool ok_ = true;
};

}  // namespace raft

#endif  // RAFT_CORE_ENCODING_H_
