#include "cast_adapters.h"

#include <algorithm>

#include "module_writer.h"
#include "stack_effects.h"

namespace backtab {
namespace {

enum Conversion : std::uint8_t {
  kI32FromI64 = 0xa7,
  kI64FromI32 = 0xad,
};

bool HasOnlyNumbers(const Signature& signature) {
  const auto is_number = [](char type) { return type >= kV128; };
  return signature.results.size() <= 1 && std::ranges::all_of(signature.results, is_number) &&
         std::ranges::all_of(signature.parameters, is_number);
}

void Widen(std::string& code, char type, std::uint8_t half = 0) {
  if (type == kV128) AppendBytes(code, {kVectorPrefix, kExtractLane64, half});
  if (type == kF32) AppendBytes(code, {kBitsOfF32});
  if (type == kF32 || type == kI32) AppendBytes(code, {kI64FromI32});
  if (type == kF64) AppendBytes(code, {kBitsOfF64});
}

void Narrow(std::string& code, char type) {
  if (type == kF32 || type == kI32) AppendBytes(code, {kI32FromI64});
  if (type == kF32) AppendBytes(code, {kF32FromBits});
  if (type == kF64) AppendBytes(code, {kF64FromBits});
}

// Makes a vector of the lower half on the stack and of the variable that `get` reads.
void JoinHalves(std::string& code, std::uint8_t get, std::uint64_t upper_half) {
  AppendBytes(code, {kVectorPrefix, kSplat64});
  AppendInstruction(code, get, upper_half);
  AppendBytes(code, {kVectorPrefix, kReplaceLane64, 1});
}

// Replaces an index on the stack by that byte of the array at `address`.
void LoadByte(std::string& code, std::uint32_t address) {
  AppendBytes(code, {kI32Load8, 0});
  AppendNumber(code, address);
}

void PushUnsigned(std::string& code, std::uint32_t value) {
  AppendConstant(code, static_cast<std::int32_t>(value));
}

}  // namespace

bool AreCompatible(const Signature& call, const Signature& callee) {
  const auto agree = [](const std::string& one, const std::string& other) {
    return one.starts_with(other) || other.starts_with(one);
  };
  // Code without SIMD returns a vector through a hidden argument.
  if (call.results.ends_with(kV128) != callee.results.ends_with(kV128)) return false;
  return HasOnlyNumbers(call) && HasOnlyNumbers(callee) &&
         agree(call.parameters, callee.parameters) && agree(call.results, callee.results);
}

std::size_t WidenedCount(const std::string& types) {
  return types.size() + static_cast<std::size_t>(std::ranges::count(types, char{kV128}));
}

std::string BodyOfCheck(const CastLayout& layout, std::uint8_t tag, std::uint64_t mismatch) {
  std::string code;
  AppendBytes(code, {0, kLocalGet, 0, kLocalGet, 0});
  LoadByte(code, layout.tags);
  AppendConstant(code, tag);
  AppendBytes(code, {kI32Equal, kBranchIf, 0});
  AppendConstant(code, tag);
  AppendInstruction(code, kCall, mismatch);
  AppendBytes(code, {kEnd});
  return code;
}

std::string BodyOfMismatch(const CastLayout& layout) {
  constexpr std::uint8_t kBit = 2;  // a local
  std::string code;
  AppendBytes(code, {1, 1, kI32, kLocalGet, 0});
  AppendInstruction(code, kGlobalSet, layout.callee);
  // if (pointer < table_size)
  AppendBytes(code, {kLocalGet, 0});
  PushUnsigned(code, layout.table_size);
  AppendBytes(code, {kI32LessUnsigned, kIf, kNoResult});
  // bit = tag * tag_count + tags[pointer]
  AppendBytes(code, {kLocalGet, 1});
  PushUnsigned(code, layout.tag_count);
  AppendBytes(code, {kI32Multiply, kLocalGet, 0});
  LoadByte(code, layout.tags);
  AppendBytes(code, {kI32Add, kLocalTee, kBit});
  // if (pairs[bit / 8] >> bit % 8 & 1) return table_size - 1 + tag
  AppendBytes(code, {kI32Constant, 3, kI32ShiftRight});
  LoadByte(code, layout.pairs);
  AppendBytes(code, {kLocalGet, kBit, kI32Constant, 7, kI32And, kI32ShiftRight});
  AppendBytes(code, {kI32Constant, 1, kI32And, kIf, kNoResult, kLocalGet, 1});
  PushUnsigned(code, layout.table_size - 1);
  AppendBytes(code, {kI32Add, kReturn, kEnd, kEnd, kLocalGet, 0, kEnd});
  return code;
}

std::string BodyOfAdapter(const CastLayout& layout, const Signature& call,
                          std::uint64_t dispatcher) {
  std::string code;
  if (!HasOnlyNumbers(call)) {
    AppendBytes(code, {0, kUnreachable, kEnd});
    return code;
  }
  AppendBytes(code, {0});
  std::size_t missing = layout.arguments;
  for (std::size_t i = 0; i < call.parameters.size(); ++i) {
    const std::uint8_t halves = call.parameters[i] == kV128 ? 2 : 1;
    for (std::uint8_t half = 0; half < halves && missing > 0; ++half, --missing) {
      AppendInstruction(code, kLocalGet, i);
      Widen(code, call.parameters[i], half);
    }
  }
  for (; missing > 0; --missing) AppendBytes(code, {kI64Constant, 0});
  AppendInstruction(code, kCall, dispatcher);
  if (call.results.empty()) {
    AppendBytes(code, {kDrop});
  } else {
    Narrow(code, call.results[0]);
    if (call.results[0] == kV128) JoinHalves(code, kGlobalGet, layout.upper_half);
  }
  AppendBytes(code, {kEnd});
  return code;
}

std::string BodyOfDispatcher(const CastLayout& layout, const std::vector<CastTarget>& targets) {
  const bool needs_local = std::ranges::any_of(
      targets, [](const CastTarget& target) { return target.signature.results.ends_with(kV128); });
  std::string code = needs_local ? std::string{1, 1, kV128} : std::string{0};
  // One block for each target, the first innermost, and one around them for other tags.
  for (std::size_t i = 0; i <= targets.size(); ++i) AppendBytes(code, {kBlock, kNoResult});
  AppendInstruction(code, kGlobalGet, layout.callee);
  LoadByte(code, layout.tags);
  AppendInstruction(code, kBranchTable, layout.tag_count);
  for (std::uint32_t tag = 0; tag <= layout.tag_count; ++tag) {
    const auto target = std::ranges::find(targets, tag, &CastTarget::tag);
    AppendNumber(code, static_cast<std::uint64_t>(target - targets.begin()));
  }
  for (const CastTarget& target : targets) {
    const Signature& signature = target.signature;
    AppendBytes(code, {kEnd});
    std::size_t argument = 0;
    for (const char type : signature.parameters) {
      AppendInstruction(code, kLocalGet, argument++);
      Narrow(code, type);
      if (type == kV128) JoinHalves(code, kLocalGet, argument++);
    }
    AppendInstruction(code, kGlobalGet, layout.callee);
    if (target.handler != 0) {
      AppendInstruction(code, kCall, target.handler);
    } else {
      AppendInstruction(code, kCallIndirect, target.type);
      AppendBytes(code, {0});
    }
    if (signature.results.ends_with(kV128)) {
      AppendInstruction(code, kLocalTee, layout.arguments);
      AppendInstruction(code, kLocalGet, layout.arguments);
      Widen(code, kV128, 1);
      AppendInstruction(code, kGlobalSet, layout.upper_half);
    }
    if (signature.results.empty()) {
      AppendBytes(code, {kI64Constant, 0});
    } else {
      Widen(code, signature.results[0]);
    }
    AppendBytes(code, {kReturn});
  }
  AppendBytes(code, {kEnd, kUnreachable, kEnd});
  return code;
}

}  // namespace backtab
