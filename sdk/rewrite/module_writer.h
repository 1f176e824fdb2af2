// Parts of a core module, as bytes.

#ifndef BACKTAB_SDK_REWRITE_MODULE_WRITER_H_
#define BACKTAB_SDK_REWRITE_MODULE_WRITER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "module_reader.h"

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
  AppendBytes(module, {kI32Constant});
  AppendSignedNumber(module, value);
}

// Appends a name or another vector of bytes, behind its length.
inline void AppendText(std::string& module, std::string_view text) {
  AppendNumber(module, text.size());
  module += text;
}

// Appends a load or a store. Those of numbers are in the reverse order of their types.
inline void AppendAccess(std::string& code, std::uint8_t first_opcode, char type,
                         std::size_t offset) {
  constexpr std::uint8_t kVectorStore = 11;
  if (type == kV128) {
    AppendInstruction(code, kVectorPrefix, first_opcode == kFirstLoadOpcode ? 0 : kVectorStore);
  } else {
    code += static_cast<char>(first_opcode + kI32 - type);
  }
  AppendInstruction(code, 0 /* alignment */, offset);
}

// Returns code that pushes the first locals.
inline std::string LocalGets(std::size_t count) {
  std::string code;
  for (std::size_t i = 0; i < count; ++i) AppendInstruction(code, kLocalGet, i);
  return code;
}

// Appends code that pops a number and runs that one of `cases`, none of which may fall through.
inline void AppendSwitch(std::string& code, const std::string& number,
                         const std::vector<std::string>& cases) {
  if (cases.empty()) return AppendBytes(code, {kUnreachable});
  for (std::size_t i = 0; i < cases.size(); ++i) AppendBytes(code, {kBlock, kNoResult});
  code += number;
  AppendInstruction(code, kBranchTable, cases.size() - 1);
  for (std::size_t i = 0; i < cases.size(); ++i) AppendNumber(code, i);
  for (const std::string& one : cases) code.append(1, kEnd).append(one);
}

// The type of the value of a load or a store that has no prefix.
inline char TypeOfAccess(std::uint8_t opcode) {
  constexpr std::array<char, kLastStoreOpcode - kFirstLoadOpcode + 1> kTypesByOpcode = {
      kI32, kI64, kF32, kF64, kI32, kI32, kI32, kI32, kI64, kI64, kI64, kI64,
      kI64, kI64, kI32, kI64, kF32, kF64, kI32, kI32, kI64, kI64, kI64};
  return kTypesByOpcode[opcode - kFirstLoadOpcode];
}

// The bytes that a value takes in memory.
inline std::size_t SizeOf(char type) {
  if (type == kV128) return 16;
  return type == kI32 || type == kF32 ? 4 : 8;
}

// Appends code that pushes the zero or null of a type.
inline void AppendZero(std::string& code, char type) {
  constexpr std::uint8_t kSplat = 15;
  if (type == kV128) return AppendBytes(code, {kI32Constant, 0, kVectorPrefix, kSplat});
  if (type < kV128) return AppendBytes(code, {kNullReference, static_cast<std::uint8_t>(type)});
  code += static_cast<char>(kI32Constant + (kI32 - type));
  code.append(type >= kI64 ? 1 : SizeOf(type), 0);
}

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MODULE_WRITER_H_
