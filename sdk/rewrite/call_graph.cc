#include "call_graph.h"

#include <algorithm>
#include <utility>

#include "module_editor.h"
#include "stack_effects.h"

namespace backtab {
namespace {

class CallGraphReader : ModuleEditor {
 public:
  CallGraphReader(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module),
        stack_pointer_(symbols.FindGlobal("__stack_pointer")),
        move_stack_(symbols.FindFunction("__kernel_move_stack")) {}

  std::optional<CallGraph> Run() {
    if (!Open()) return std::nullopt;
    graph_.resize(function_types().size() + types().size());
    spills_if_inlined_.resize(graph_.size());
    for (const auto& [function, begin, end, pointer] : ReadTableEntries()) {
      graph_[function_types().size() + function_types()[function]].calls.push_back(
          {CallKind::kTableEntry, function, begin, end});
    }
    if (!ReadFunctions()) return std::nullopt;
    for (CallNode& node : graph_) {
      std::int64_t spills = 0;
      for (const Call& call : node.calls) {
        if (call.kind == CallKind::kTableEntry) continue;
        spills = std::max(spills, spills_if_inlined_[call.callee]);
      }
      node.engine_frame += spills;
    }
    return std::move(graph_);
  }

 private:
  // Baseline compilers give each local and each operand a slot. Optimizing ones need fewer, but
  // inline small functions, whose values then share the frame unless they fit into registers.
  static constexpr std::int64_t kSmallestFrame = 64;
  static constexpr std::int64_t kSlot = 8;
  static constexpr std::size_t kLargestInlined = 500;
  static constexpr std::int64_t kRegisters = 12;

  // An instruction that matters for which calls can be followed by a return.
  struct Step {
    std::uint8_t opcode;
    std::uint64_t operand;
  };
  // How far the prologue has come with `global.get`, `i32.const`, `i32.sub` and `global.set`.
  enum class Prologue : std::uint8_t { kStart, kRead, kSized, kSubtracted, kOver };

  static std::int64_t SlotsOf(std::uint8_t type) { return type == kV128 ? 2 : 1; }

  void ReadFunction(std::size_t place, std::size_t end) override {
    std::int64_t slots = 0;
    for (const char type : SignatureOf(function_).parameters) slots += SlotsOf(type);
    List([&] {
      const auto count = static_cast<std::uint32_t>(Number());
      slots += count * SlotsOf(Byte());
    });
    if (!understood_) return;
    steps_.clear();
    open_.assign(1, {kBlock, 0});
    height_ = greatest_height_ = 0;
    operand_slots_ = 1;
    prologue_ = Prologue::kStart;
    ReadInstructions(end);
    if (!open_.empty()) understood_ = false;
    if (!understood_) return;
    slots += greatest_height_ * operand_slots_;
    node().engine_frame = kSmallestFrame + slots * kSlot;
    if (end - place <= kLargestInlined)
      spills_if_inlined_[function_] = (slots - kRegisters) * kSlot;
    MarkFailingCalls();
  }

  CallNode& node() { return graph_[function_]; }

  // Passes over the operands twice: once for what is of interest, and once to skip them.
  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    const std::size_t operands = position_;
    Operands(opcode);
    // No block is open in the offset of an element segment.
    if (!understood_ || open_.empty()) return;
    const std::size_t end = std::exchange(position_, operands);
    const bool has_number = end > operands && opcode != kF32Constant && opcode != kF64Constant;
    const std::uint64_t first = has_number ? Number() : 0;
    if (prologue_ != Prologue::kOver) FollowPrologue(opcode, first);
    if (opcode >= kCall && opcode <= kReturnCallIndirect) {
      AddCall(opcode, first, operands);
    } else if (opcode <= kReturn || opcode == kTryTable) {
      AddControl(opcode, first);
    } else {
      TrackOperands(opcode, first);
    }
    greatest_height_ = std::max(greatest_height_, height_);
    position_ = end;
  }

  void FollowPrologue(std::uint8_t opcode, std::uint64_t operand) {
    if (opcode >= kLocalGet && opcode <= kLocalTee) return;
    const Prologue before = std::exchange(prologue_, Prologue::kOver);
    if (before == Prologue::kStart && opcode == kGlobalGet && operand == stack_pointer_) {
      prologue_ = Prologue::kRead;
    } else if (before == Prologue::kRead && opcode == kI32Constant && operand <= INT32_MAX) {
      prologue_ = Prologue::kSized;
      frame_ = static_cast<std::int64_t>(operand);
    } else if (before == Prologue::kSized && opcode == kI32Subtract) {
      prologue_ = Prologue::kSubtracted;
    } else if (before == Prologue::kSubtracted) {
      if (opcode == kI32Constant || opcode == kI32And) {
        prologue_ = before;  // It aligns the frame.
      } else if (opcode == kGlobalSet ? operand == stack_pointer_
                                      : opcode == kCall && operand == move_stack_) {
        node().memory_frame = frame_;
      }
    }
  }

  void AddCall(std::uint8_t opcode, std::uint64_t index, std::size_t begin) {
    const bool is_direct = opcode == kCall || opcode == kReturnCall;
    if (!is_direct && index >= types().size()) understood_ = false;
    if (!understood_) return;
    const Signature signature = is_direct ? SignatureOf(index) : types()[index];
    if (!understood_) return;
    height_ += std::ssize(signature.results) - std::ssize(signature.parameters) - !is_direct;
    CallKind kind = is_direct ? CallKind::kDirect : CallKind::kIndirect;
    if (opcode >= kReturnCall) {
      kind = CallKind::kTail;
      node().memory_frame = 0;
      steps_.push_back({kReturn, 0});
    } else if (is_direct) {
      steps_.push_back({kCall, node().calls.size()});
    }
    if (!is_direct) Number();  // the table
    const auto callee =
        static_cast<std::size_t>(is_direct ? index : function_types().size() + index);
    node().calls.push_back({kind, callee, begin, position_});
  }

  void AddControl(std::uint8_t opcode, std::uint64_t operand) {
    if (opcode == kIf || opcode == kBranchIf || opcode == kBranchTable) --height_;
    if (opcode == kBranchTable) {
      // The steps are read backwards, and this one ends the sequence.
      for (std::uint64_t i = 0; i < operand; ++i) steps_.push_back({kBranchIf, Number()});
      steps_.push_back({kBranch, Number()});
    } else if (opcode == kEnd) {
      steps_.push_back({kEnd, open_.back().opcode});
      height_ = std::min(height_, open_.back().height + 1);
      open_.pop_back();
    } else {
      steps_.push_back({opcode, operand});
      if (opcode == kBlock || opcode == kLoop || opcode == kIf || opcode == kTryTable) {
        open_.push_back({opcode, height_});
      } else if (opcode != kBranchIf && opcode != kNop) {
        height_ = open_.back().height;
      }
    }
  }

  void TrackOperands(std::uint8_t opcode, std::uint64_t second) {
    if (opcode == kVectorPrefix) operand_slots_ = SlotsOf(kV128);
    if (const std::optional<StackEffect> effect = EffectOf(opcode, second)) {
      height_ += (effect->result != kNoResult) - effect->operands;
    } else if (opcode == kLocalGet || opcode == kGlobalGet || opcode == kNullReference) {
      ++height_;
    } else if (opcode == kLocalSet) {
      --height_;
    } else if (opcode == kSelect || opcode == kTypedSelect) {
      height_ -= 2;
    }
  }

  // Goes backwards, and knows at each step whether a return or a loop's next iteration can follow.
  void MarkFailingCalls() {
    struct Block {
      bool behind;
      bool by_branch;
      bool by_else;
    };
    std::vector<Block> blocks;
    bool goes_on = true;
    for (; !steps_.empty(); steps_.pop_back()) {
      const auto [opcode, operand] = steps_.back();
      if (opcode == kEnd) {
        blocks.push_back({goes_on, goes_on || operand == kLoop, goes_on});
      } else if (opcode == kElse) {
        blocks.back().by_else = std::exchange(goes_on, blocks.back().behind);
      } else if (opcode == kBlock || opcode == kLoop || opcode == kIf || opcode == kTryTable) {
        goes_on |= opcode == kIf && blocks.back().by_else;
        blocks.pop_back();
      } else if (opcode == kBranch || opcode == kBranchIf) {
        const bool by_branch =
            operand < blocks.size() && blocks[blocks.size() - 1 - operand].by_branch;
        goes_on = by_branch || (opcode == kBranchIf && goes_on);
      } else if (opcode == kCall) {
        if (!goes_on) node().calls[operand].kind = CallKind::kFailing;
      } else if (opcode != kNop) {
        goes_on = opcode == kReturn;
      }
    }
  }

  struct OpenBlock {
    std::uint8_t opcode;
    std::int64_t height;
  };

  const std::optional<std::uint64_t> stack_pointer_;
  const std::optional<std::uint64_t> move_stack_;
  CallGraph graph_;
  std::vector<std::int64_t> spills_if_inlined_;  // by node

  // Of the function that is being read.
  std::vector<Step> steps_;
  std::vector<OpenBlock> open_;
  std::int64_t height_ = 0;  // of the operand stack
  std::int64_t greatest_height_ = 0;
  std::int64_t operand_slots_ = 1;
  Prologue prologue_ = Prologue::kStart;
  std::int64_t frame_ = 0;
};

}  // namespace

std::optional<CallGraph> ReadCallGraph(std::string_view module, const Symbols& symbols) {
  return CallGraphReader(module, symbols).Run();
}

}  // namespace backtab
