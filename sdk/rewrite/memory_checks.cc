#include "memory_checks.h"

#include <algorithm>
#include <array>

#include "access_points.h"
#include "module_writer.h"

namespace backtab {

constexpr std::string_view kLoadCheckFunction = "backtab_check_load";
constexpr std::string_view kReadCheckFunction = "backtab_check_read";

std::set<std::uint64_t> FunctionsAtAccesses(const Symbols& symbols) {
  std::set<std::uint64_t> functions;
  for (const std::string_view name :
       {kAccessPointFunction, kLoadCheckFunction, kReadCheckFunction, kWriteCheckFunction}) {
    if (const auto function = symbols.FindFunction(name)) functions.insert(*function);
  }
  return functions;
}

bool IsCheckedLibraryCode(const Origin& origin) {
  const auto is_in = [&origin](std::string_view part) {
    return origin.file.find(part) != std::string_view::npos;
  };
  // These keep frames below the stack pointer, where a check would overwrite them.
  if (is_in("(process.continuation.o)") || is_in("(context.")) return false;
  return is_in("/libc.a(") || is_in("/libc++.a(") || is_in("/libc++abi.a(");
}

CheckPlanner::CheckPlanner(std::string_view module, const Symbols& symbols)
    : OperandTracker(module),
      check_load_(Require(symbols, kLoadCheckFunction)),
      check_read_(Require(symbols, kReadCheckFunction)),
      check_write_(Require(symbols, kWriteCheckFunction)),
      check_callee_(Require(symbols, "backtab_check_callee")),
      symbols_(symbols),
      stack_pointer_(symbols.FindGlobal("__stack_pointer")),
      move_stack_(symbols.FindFunction("__kernel_move_stack")),
      has_mprotect_(symbols.FindFunction("__kernel_mprotect").has_value()),
      constants_(SegmentInMap(symbols.link_map(), ".rodata")),
      variables_(SegmentInMap(symbols.link_map(), ".data")),
      zeroed_(SegmentInMap(symbols.link_map(), ".bss")) {}

std::uint64_t CheckPlanner::Require(const Symbols& symbols, std::string_view name) {
  const std::optional<std::uint64_t> function = symbols.FindFunction(name);
  understood_ &= function.has_value();
  return function.value_or(0);
}

std::string_view CheckPlanner::SymbolOf(std::uint64_t function) const {
  const auto found = symbols_.functions().find(function);
  return found == symbols_.functions().end() ? "" : found->second.symbol;
}

void CheckPlanner::PrepareRuntime() {
  // The kernel and the allocator apply these to memory that the program must not touch.
  constexpr std::array kStringFunctions = {"memchr",  "memcmp", "memcpy",
                                           "memmove", "memset", "strlen"};
  if (!Seek(kCode)) return;
  std::uint64_t function = imports();
  List([&] {
    const std::string_view body = Text();
    const std::size_t end = position_;
    const std::size_t begin = end - body.size();
    const std::string_view symbol = SymbolOf(function);
    if (std::ranges::count(kStringFunctions, symbol) > 0) {
      unchecked_copies_[function] =
          AddCopy(function, body, {{0, static_cast<std::uint32_t>(begin)}});
    } else if (symbol == "backtab_constants_begin" || symbol == "backtab_constants_end") {
      const Segment& segment = symbol.ends_with("end") ? variables_ : constants_;
      std::string code = {0};
      AppendConstant(code, static_cast<std::int32_t>(segment.address));
      Splice(begin, end, code + char{kEnd});
    }
    position_ = end;
    ++function;
  });
}

void CheckPlanner::ReadUnchecked(std::size_t place, std::uint8_t opcode) {
  if (opcode != kCall && opcode != kReturnCall) return Operands(opcode);
  const auto copy = unchecked_copies_.find(Number());
  if (copy == unchecked_copies_.end()) return;
  std::string call;
  AppendInstruction(call, opcode, copy->second, position_ - place - 1);
  Replace(place, call);
}

void CheckPlanner::BeginFunction(bool is_of_c_library) {
  first_opcodes_.clear();
  frame_.reset();
  frame_pointers_ = 0;
  may_speculate_ = !is_of_c_library;
}

bool CheckPlanner::IsInFrame(std::size_t operands_above) const {
  const Operand operand = OperandBelow(operands_above).value_or(Operand{});
  return operand.kind == Operand::kLocal && operand.local == frame_;
}

bool CheckPlanner::NoteUseOfFrame(const MemoryAccess& access) {
  if (access.size == 0 || !IsInFrame(access.operands.size() - 1)) return false;
  --frame_pointers_;
  return true;
}

bool CheckPlanner::IsAlwaysValid(const MemoryAccess& access) const {
  // The rest of a larger frame could lie beyond a guard page.
  constexpr std::uint64_t kProbedBytes = 4096;
  const Operand base = OperandBelow(access.operands.size() - 1).value_or(Operand{});
  const std::uint64_t begin = base.constant + access.offset;
  if (access.size == 0) return false;
  if (base.kind == Operand::kLocal) return base.local == frame_ && begin < kProbedBytes;
  return base.kind == Operand::kConstant && !has_mprotect_ &&
         begin >= (access.only_reads() ? constants_ : variables_).address &&
         begin + access.size <= zeroed_.address + zeroed_.size;
}

std::optional<std::uint64_t> CheckPlanner::CheckOf(const MemoryAccess& access) const {
  if (IsAlwaysValid(access)) return std::nullopt;
  if (!access.only_reads()) return check_write_;
  // A correct program may load freed memory and ignore the value: vector code reads beyond its
  // data, and LLVM loads early through pointers that were valid once, such as `this`. It knows
  // nothing about a pointer that it has just loaded.
  const bool may_be_ignored =
      access.kind == MemoryAccess::kVectorLoad ||
      (access.kind == MemoryAccess::kLoad && may_speculate_ && previous_ != kFirstLoadOpcode);
  return may_be_ignored ? check_load_ : check_read_;
}

std::optional<MemoryAccess> CheckPlanner::AccessOfCall(std::uint64_t callee) const {
  const std::string_view symbol = SymbolOf(callee);
  const bool fills = symbol == "__asan_memset";
  if (!fills && symbol != "__asan_memcpy" && symbol != "__asan_memmove") return std::nullopt;
  return MemoryAccess{fills ? MemoryAccess::kFill : MemoryAccess::kCopy, {kI32, kI32, kI32}};
}

void CheckPlanner::FollowFrame(std::uint8_t opcode, std::uint64_t operand) {
  const std::string prologue = {kGlobalGet, kI32Constant, kI32Subtract};
  const bool assigns = opcode == kLocalSet || opcode == kLocalTee;
  if (assigns && first_opcodes_ == prologue) {
    frame_ = operand;
    // Only optimized code has local.tee.
    may_speculate_ &= opcode == kLocalTee;
  } else if (assigns && operand == frame_) {
    frame_.reset();
    // Other paths may still read the old value.
    ++frame_pointers_;
  }
  if ((opcode == kLocalGet || opcode == kLocalTee) && operand == frame_) ++frame_pointers_;
  if (opcode == kGlobalGet && operand != stack_pointer_) opcode = kNop;
  if (first_opcodes_.size() <= prologue.size()) first_opcodes_ += static_cast<char>(opcode);
}

std::string CheckPlanner::Follow(std::size_t place, std::uint8_t opcode) {
  const bool moves = opcode >= kLocalGet && opcode <= kLocalTee;
  position_ = place + 1;
  const std::uint64_t operand =
      moves || opcode == kGlobalGet || opcode == kGlobalSet || opcode == kCall ? Number() : 0;
  position_ = place + 1;
  const bool moves_stack = (opcode == kGlobalSet && operand == stack_pointer_) ||
                           (opcode == kCall && operand == move_stack_);
  if (moves_stack && IsInFrame(0)) --frame_pointers_;
  OperandTracker::ReadInstruction(place, opcode);
  FollowFrame(opcode, operand);
  const bool allocates = has_subtracted_ && moves_stack;
  has_subtracted_ &= moves || opcode == kI32Constant || opcode == kI32And;
  has_subtracted_ |= opcode == kI32Subtract;
  previous_ = opcode;
  // One check covers a new frame, and lets the main stack grow.
  std::string probe;
  if (!allocates) return probe;
  AppendInstruction(probe, kGlobalGet, stack_pointer_.value_or(0));
  AppendConstant(probe, 1);
  AppendInstruction(probe, kCall, check_load_);
  return probe;
}

}  // namespace backtab
