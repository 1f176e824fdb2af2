#include "loop_finder.h"

#include <algorithm>
#include <utility>

namespace backtab {

void LoopFinder::ReadFunction(std::size_t place, std::size_t end) {
  skipped_ = {false};
  loops_.clear();
  ModuleReader::ReadFunction(place, end);
}

void LoopFinder::ReadInstruction(std::size_t place, std::uint8_t opcode) {
  LoopInstruction instruction = {opcode};
  if (!loops_.empty()) {
    const auto inner = skipped_.begin() + static_cast<std::ptrdiff_t>(loops_.back().depth);
    instruction.runs_always = std::find(inner, skipped_.end(), true) == skipped_.end();
  }
  ReadOperands(place, instruction);
  if (!loops_.empty()) NoteInLoop(place, instruction);
}

void LoopFinder::ReadOperands(std::size_t place, LoopInstruction& instruction) {
  switch (const std::uint8_t opcode = instruction.opcode) {
    case kLoop:
      Type();
      if (!loops_.empty()) loops_.back().loop.has_inner_loop = true;
      loops_.emplace_back().depth = skipped_.size();
      loops_.back().loop.begin = place;
      loops_.back().loop.body = position_;
      return skipped_.push_back(false);
    case kBlock:
    case kIf:
    case kTryTable:
      Operands(opcode);
      return skipped_.push_back(opcode == kIf);
    case kBranchTable:
      instruction.ends_iteration = ReadBranchTable();
      return;
    case kBranch:
    case kBranchIf:
      instruction.ends_iteration = ReadBranchTarget();
      return;
    case kReturn:
    case kUnreachable:
      instruction.ends_iteration = true;
      return;
    case kEnd:
      return CloseBlock();
    case kLocalGet:
    case kLocalSet:
    case kLocalTee:
    case kBulkPrefix:
    case kVectorPrefix:
      instruction.operand = Number();
      position_ = place + 1;
      [[fallthrough]];
    default:
      return Operands(opcode);
  }
}

// These two return whether the branch can end an iteration of the innermost loop.
bool LoopFinder::ReadBranchTable() {
  constexpr std::uint64_t kCasesOfInterpreter = 32;
  const std::uint64_t cases = Number();
  bool ends_iteration = false;
  for (std::uint64_t i = 0; understood_ && i <= cases; ++i) ends_iteration |= ReadBranchTarget();
  if (!loops_.empty() && cases >= kCasesOfInterpreter) loops_.back().loop.is_interpreter = true;
  return ends_iteration;
}

bool LoopFinder::ReadBranchTarget() {
  const std::uint64_t depth = Number();
  if (depth >= skipped_.size()) understood_ = false;
  if (!understood_) return false;
  const std::size_t target = skipped_.size() - 1 - depth;
  skipped_[target] = true;
  return !loops_.empty() && target <= loops_.back().depth;
}

void LoopFinder::CloseBlock() {
  if (skipped_.empty()) understood_ = false;
  if (!understood_) return;
  skipped_.pop_back();
  if (loops_.empty() || loops_.back().depth != skipped_.size()) return;
  OpenLoop open = std::move(loops_.back());
  loops_.pop_back();
  Loop& loop = open.loop;
  if (!loop.has_inner_loop && !loop.has_calls) loop.shape = ShapeOf(open.instructions);
  if (!loops_.empty()) loops_.back().loop.reads |= loop.reads;
  loop.end = position_;
  Found(loop);
}

void LoopFinder::NoteInLoop(std::size_t place, const LoopInstruction& instruction) {
  Loop& loop = loops_.back().loop;
  const std::uint8_t opcode = instruction.opcode;
  const bool calls = opcode == kCall || opcode == kCallIndirect;
  const bool loads = opcode >= kFirstLoadOpcode && opcode < kFirstStoreOpcode;
  const bool stores = opcode >= kFirstStoreOpcode && opcode <= kLastStoreOpcode;
  loop.has_calls |= calls;
  loop.reads |= calls || loads || opcode == kVectorPrefix;
  if (instruction.runs_always &&
      (calls || loads || stores || opcode == kI32Constant || opcode == kI64Constant)) {
    loop.movables.push_back({place, position_});
  }
  if (loop.has_inner_loop || loop.has_calls) return;
  OpenLoop& open = loops_.back();
  open.instructions.push_back(instruction);
  const bool repeats = opcode == kBranchIf && instruction.runs_always && skipped_[open.depth];
  if (repeats && ShapeOf(open.instructions) == LoopShape::kPolling) loop.polling_branch = place;
}

}  // namespace backtab
