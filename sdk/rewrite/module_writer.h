// Parts of a core module, as bytes.

#ifndef BACKTAB_SDK_REWRITE_MODULE_WRITER_H_
#define BACKTAB_SDK_REWRITE_MODULE_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

namespace backtab {

inline void AppendBytes(std::string& module, std::initializer_list<std::uint8_t> bytes) {
  for (const std::uint8_t byte : bytes) module += static_cast<char>(byte);
}

// Appends an LEB128 number that takes at least `size` bytes.
inline void AppendNumber(std::string& module, std::uint64_t value, std::size_t size = 1) {
  for (;; value >>= 7) {
    const bool last = value < 0x80 && size <= 1;
    module += static_cast<char>((value & 0x7f) | (last ? 0 : 0x80));
    if (last) return;
    if (size > 1) --size;
  }
}

// Appends an instruction whose operand is a number of at least `size` bytes.
inline void AppendInstruction(std::string& module, std::uint8_t opcode, std::uint64_t operand,
                              std::size_t size = 1) {
  module += static_cast<char>(opcode);
  AppendNumber(module, operand, size);
}

inline void AppendSignedNumber(std::string& module, std::int64_t value) {
  for (; value < -0x40 || value >= 0x40; value >>= 7) module += static_cast<char>(value | 0x80);
  module += static_cast<char>(value & 0x7f);
}

// Appends i32.const, whose operand is a signed LEB128 number.
inline void AppendConstant(std::string& module, std::int32_t value) {
  constexpr char kI32Constant = 0x41;
  module += kI32Constant;
  AppendSignedNumber(module, value);
}

// Appends a name or another vector of bytes, behind its length.
inline void AppendText(std::string& module, std::string_view text) {
  AppendNumber(module, text.size());
  module += text;
}

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MODULE_WRITER_H_
