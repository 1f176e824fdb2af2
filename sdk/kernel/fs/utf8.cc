#include "fs/utf8.h"

#include <cstdint>

namespace kernel {
namespace {

// The size of the character that a text starts with, or 0 if it is not valid.
size_t CharacterSize(std::string_view text) {
  const auto lead = static_cast<uint8_t>(text[0]);
  if (lead < 0x80) return 1;
  if (lead < 0xc2 || lead > 0xf4) return 0;
  const size_t more = lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3;
  if (text.size() <= more) return 0;
  uint32_t point = lead & (0x3f >> more);
  for (size_t i = 1; i <= more; ++i) {
    const auto next = static_cast<uint8_t>(text[i]);
    if ((next & 0xc0) != 0x80) return 0;
    point = point << 6 | (next & 0x3f);
  }
  const bool overlong = more > 1 && point < (more == 2 ? 0x800U : 0x10000U);
  return overlong || point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff) ? 0 : more + 1;
}

// An escape is these two bytes, then 0xb8 plus the upper 2 bits, then 0x80 plus the lower 6.
constexpr std::string_view kEscapeStart = "\xf4\x8f";
constexpr size_t kEscapeSize = 4;

bool StartsWithEscape(std::string_view text) {
  return text.size() >= kEscapeSize && text.starts_with(kEscapeStart) && (text[2] & 0xfe) == 0xba;
}

}  // namespace

bool IsUtf8(std::string_view text) {
  while (!text.empty()) {
    const size_t size = CharacterSize(text);
    if (size == 0) return false;
    text.remove_prefix(size);
  }
  return true;
}

String EscapeBytes(std::string_view bytes) {
  String text;
  for (size_t size = 0; !bytes.empty(); bytes.remove_prefix(size)) {
    size = StartsWithEscape(bytes) ? 0 : CharacterSize(bytes);
    if (size != 0) {
      text.append(bytes.substr(0, size));
      continue;
    }
    const auto byte = static_cast<uint8_t>(bytes[size++]);
    const char escape[] = {kEscapeStart[0], kEscapeStart[1], static_cast<char>(0xb8 | byte >> 6),
                           static_cast<char>(0x80 | (byte & 0x3f))};
    text.append(escape, kEscapeSize);
  }
  return text;
}

String UnescapeBytes(std::string_view text) {
  String bytes;
  while (!text.empty()) {
    const bool is_escape = StartsWithEscape(text);
    const auto byte =
        static_cast<char>(is_escape ? (text[2] & 3) << 6 | (text[3] & 0x3f) : text[0]);
    bytes.append(&byte, 1);
    text.remove_prefix(is_escape ? kEscapeSize : 1);
  }
  return bytes;
}

}  // namespace kernel
