#include "write_barriers.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "../kernel/gate/interface.h"
#include "atomic_access.h"
#include "module_writer.h"
#include "operand_tracker.h"

namespace backtab {
namespace {

// Appends code that pops the number of a card, or 0, and sets the byte that much behind `address`.
void AppendStoreOfMark(std::string& code, std::uint64_t address) {
  constexpr std::uint8_t kI32Store8 = 0x3a;
  AppendConstant(code, 1);
  AppendBytes(code, {kI32Store8, 0});
  AppendNumber(code, address);
}

void AppendCardOfAddress(std::string& code, kernel::CardFormat cards) {
  AppendConstant(code, static_cast<std::int32_t>(cards.bits));
  AppendBytes(code, {kI32ShiftRight});
}

// The marks that are set for certain at a place in a function.
class KnownMarks {
 public:
  // So many cards behind the one that a local points to, or else behind the first.
  struct Mark {
    std::optional<std::uint64_t> local;
    std::uint64_t card;

    bool operator==(const Mark&) const = default;
  };

  // For a place that no path has reached so far.
  static KnownMarks Unreachable() {
    KnownMarks marks;
    marks.is_reachable_ = false;
    return marks;
  }

  // Returns whether it is new.
  bool Add(const Mark& mark) {
    // Keeps the time for a function linear.
    constexpr std::size_t kMost = 16;
    if (Has(mark)) return false;
    if (marks_.size() == kMost) marks_.erase(marks_.begin());
    marks_.push_back(mark);
    return true;
  }

  void RemoveThoseOf(std::uint64_t local) {
    std::erase_if(marks_, [local](const Mark& mark) { return mark.local == local; });
  }

  // Another path leads here.
  void Merge(const KnownMarks& other) {
    if (!other.is_reachable_) return;
    if (!is_reachable_) *this = other;
    std::erase_if(marks_, [&other](const Mark& mark) { return !other.Has(mark); });
  }

 private:
  bool Has(const Mark& mark) const { return std::ranges::find(marks_, mark) != marks_.end(); }

  bool is_reachable_ = true;
  std::vector<Mark> marks_;
};

// Finds the end of the static data and the main stack, which is the highest address that the
// function backtab_layout has. The initial memory may be much larger.
class HeapFinder : ModuleEditor {
 public:
  HeapFinder(std::string_view module, std::uint64_t layout_function)
      : ModuleEditor(module), layout_function_(layout_function) {}

  // Returns 0 if it cannot tell.
  std::uint32_t Run() { return Open() && ReadFunctions() ? highest_ : 0; }

 private:
  void ReadFunction(std::size_t place, std::size_t end) override {
    if (function_ != layout_function_) return Skip(end - position_);
    ModuleEditor::ReadFunction(place, end);
  }

  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    if (opcode != kI32Constant) return Operands(opcode);
    highest_ = std::max(highest_, static_cast<std::uint32_t>(SignedNumber()));
  }

  const std::uint64_t layout_function_;
  std::uint32_t highest_ = 0;
};

class BarrierWriter : OperandTracker {
 public:
  BarrierWriter(std::string_view module, const BarrierOptions& options)
      : OperandTracker(module),
        layout_function_(options.layout_function),
        cards_(options.cards),
        is_go_(options.is_go) {}

  std::optional<std::string> Run(std::optional<std::uint32_t>& card_table) {
    if (!Open() || !AddTable()) return std::nullopt;
    mark_range_ = AddFunction("mark", {{kI32, kI32}, {}}, BodyOfMarkRange());
    if (!ReadFunctions()) return std::nullopt;
    card_table = table_;
    return Write();
  }

 private:
  struct Store {
    // The types of the operands above the address.
    std::string operands;
    std::uint64_t offset = 0;
    // Nothing if the last operand has it.
    std::optional<std::uint32_t> size = std::nullopt;
  };

  struct Block {
    bool is_loop = false;
    KnownMarks at_end = KnownMarks::Unreachable();
    // Of an `if`, until its `else`.
    KnownMarks at_else = KnownMarks::Unreachable();
  };

  // Added locals: one for each operand of a store, and then for addresses that wait on the stack.
  static constexpr std::size_t kMostOperands = 3;

  bool AddTable() {
    constexpr std::uint64_t kUnit = 65536;
    constexpr std::uint64_t kMostUnits = 65536;
    const std::uint64_t units = cards_.table_size() / kUnit;
    if (!Seek(kMemories) || Number() != 1) return false;
    const bool has_maximum = (Byte() & 1) != 0;
    const std::size_t place = position_;
    const std::uint64_t initial = Number();
    const std::uint64_t first =
        is_go_ ? initial : (HeapFinder(module_, layout_function_).Run() + kUnit - 1) / kUnit;
    if (first == 0 || first > initial || initial + units >= kMostUnits) return false;
    std::string limits;
    AppendNumber(limits, initial + units);
    if (has_maximum) AppendNumber(limits, std::min(Number() + units, kMostUnits));
    Replace(place, std::move(limits));
    table_ = static_cast<std::uint32_t>(first * kUnit);
    return true;
  }

  std::string BodyOfMarkRange() const {
    enum Local : std::uint8_t { kAddress, kSize };
    constexpr std::uint8_t kMemoryFill = 11;
    std::string code = {0, kLocalGet, kSize};
    AppendConstant(code, static_cast<std::int32_t>(cards_.card_size() + 1));
    AppendBytes(code, {kI32LessUnsigned, kIf, kNoResult, kLocalGet, kAddress});
    AppendMark(code, table_, cards_);
    AppendBytes(code, {kElse, kLocalGet, kAddress});
    AppendCardOfAddress(code, cards_);
    AppendConstant(code, static_cast<std::int32_t>(table_));
    AppendBytes(code, {kI32Add, kI32Constant, 1, kLocalGet, kSize});
    AppendCardOfAddress(code, cards_);
    AppendBytes(code, {kI32Constant, 1, kI32Add, kBulkPrefix, kMemoryFill, 0, kEnd, kEnd});
    return code;
  }

  // Calls the original, and then moves the heap behind the table and signs that.
  std::string BodyOfLayout(std::string_view original) {
    const auto end = static_cast<std::int32_t>(table_ + cards_.table_size());
    std::string code = {1, 1, kI32};
    AppendInstruction(code, kCall, AddFunction("layout", SignatureOf(function_), original));
    AppendBytes(code, {kLocalTee, 0});
    AppendConstant(code, end);
    AppendAccess(code, kFirstStoreOpcode, kI32, offsetof(ImageLayout, heap_begin));
    AppendConstant(code, end - static_cast<std::int32_t>(sizeof cards_.signature));
    AppendBytes(code, {kI64Constant});
    AppendSignedNumber(code, static_cast<std::int64_t>(cards_.signature));
    AppendAccess(code, kFirstStoreOpcode, kI64, 0);
    AppendBytes(code, {kLocalGet, 0, kEnd});
    return code;
  }

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = position_;
    // It needs no marks, because it runs before the kernel first looks at the memory.
    if (function_ == layout_function_) {
      Skip(end - begin);
      return Replace(begin, BodyOfLayout(module_.substr(begin, end - begin)));
    }
    const std::uint64_t groups = Number();
    const std::size_t after_count = std::exchange(position_, begin);
    first_local_ = SignatureOf(function_).parameters.size() + ReadLocals();
    const std::size_t after_locals = position_;
    known_ = {};
    blocks_.assign(1, {});
    ReadInstructions(end);
    for (auto& [place, code] : std::exchange(insertions_, {}))
      Splice(place, place, std::move(code));
    if (locals_.empty()) return;
    std::string declaration;
    AppendNumber(declaration, groups + locals_.size());
    declaration.append(module_, after_count, after_locals - after_count);
    for (const auto& [use, type] : std::exchange(locals_, {})) declaration += {1, type};
    Splice(begin, after_locals, declaration);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (blocks_.empty()) understood_ = false;
    if (!understood_) return;
    FollowMarks(opcode);
    position_ = place + 1;
    const std::optional<Store> store = ReadStore(opcode);
    const std::string marks = store && NeedsMarks(*store) ? MarksFor(*store, place) : std::string();
    position_ = place + 1;
    OperandTracker::ReadInstruction(place, opcode);
    // Behind the store, which has then shown that its address is valid.
    if (!marks.empty()) insertions_[position_] += marks;
  }

  void FollowMarks(std::uint8_t opcode) {
    switch (opcode) {
      case kLocalSet:
      case kLocalTee:
        return known_.RemoveThoseOf(Number());
      case kCall:
      case kCallIndirect:
        known_ = {};
        return;
      case kLoop:
        known_ = {};
        return blocks_.push_back({.is_loop = true});
      case kIf:
        return blocks_.push_back({.at_else = known_});
      case kTryTable:
        Type();
        List([&] {
          if (Byte() < kCatchAny) Number();
          BranchTo(Number(), {});
        });
        [[fallthrough]];
      case kBlock:
        return blocks_.push_back({});
      case kElse:
        blocks_.back().at_end.Merge(known_);
        known_ = std::exchange(blocks_.back().at_else, KnownMarks::Unreachable());
        return;
      case kEnd:
        known_.Merge(blocks_.back().at_end);
        known_.Merge(blocks_.back().at_else);
        return blocks_.pop_back();
      case kBranchIf:
        return BranchTo(Number(), known_);
      case kBranchTable:
        List([&] { BranchTo(Number(), known_); });
        [[fallthrough]];
      case kBranch:
        BranchTo(Number(), known_);
        [[fallthrough]];
      case kUnreachable:
      case kReturn:
      case kReturnCall:
      case kReturnCallIndirect:
      case kThrow:
      case kThrowReference:
        known_ = KnownMarks::Unreachable();
        return;
      default:
        return;
    }
  }

  void BranchTo(std::uint64_t depth, const KnownMarks& marks) {
    if (depth >= blocks_.size()) understood_ = false;
    if (!understood_) return;
    Block& target = blocks_[blocks_.size() - 1 - depth];
    if (!target.is_loop) target.at_end.Merge(marks);
  }

  std::optional<Store> ReadStore(std::uint8_t opcode) {
    if (opcode >= kFirstStoreOpcode && opcode <= kLastStoreOpcode) {
      return ReadStoreOf(TypeOfAccess(opcode));
    }
    if (opcode < kBulkPrefix) return std::nullopt;
    const std::uint64_t second = Number();
    // v128.store, and the stores of one lane.
    if (opcode == kVectorPrefix && (second == 11 || (second >= 88 && second <= 91))) {
      return ReadStoreOf(kV128);
    }
    // memory.init, memory.copy and memory.fill.
    if (opcode == kBulkPrefix && (second == 8 || second == 10 || second == 11)) {
      const Operand size = OperandBelow(0).value_or(Operand{});
      const bool is_short = size.kind == Operand::kConstant && size.constant <= cards_.card_size();
      return Store{{kI32, kI32}, 0, is_short ? std::optional(size.constant) : std::nullopt};
    }
    if (opcode == kAtomicPrefix && AtomicAccess::IsOne(static_cast<std::uint8_t>(second))) {
      understood_ = false;
    }
    return std::nullopt;
  }

  // Programs have one memory, so only the alignment precedes the offset.
  Store ReadStoreOf(char type) {
    Number();
    return {{type}, Number(), static_cast<std::uint32_t>(SizeOf(type))};
  }

  // Neither static data nor a goroutine's stack can be in a mapped file.
  bool NeedsMarks(const Store& store) const {
    constexpr std::uint64_t kGoStackLocal = 1;
    const std::optional<Operand> address = OperandBelow(store.operands.size());
    if (!address || cards_.bits == kernel::kSmallCards.bits) return true;
    if (address->kind == Operand::kConstant) return address->constant + store.offset >= table_;
    return !is_go_ || address->kind != Operand::kLocal || address->local != kGoStackLocal;
  }

  // The code to follow the store at `place`.
  std::string MarksFor(const Store& store, std::size_t place) {
    std::string code;
    const Operand address = FindAddress(store, place);
    const std::optional<std::uint64_t> local =
        address.kind == Operand::kLocal ? std::optional(address.local) : std::nullopt;
    if (!store.size) {
      AppendInstruction(insertions_[place], kLocalTee, LocalFor(kMostOperands - 1, kI32));
      if (local) AppendInstruction(code, kLocalGet, *local);
      if (!local) AppendConstant(code, static_cast<std::int32_t>(address.constant));
      AppendInstruction(code, kLocalGet, LocalFor(kMostOperands - 1, kI32));
      AppendInstruction(code, kCall, mark_range_);
      return code;
    }
    // A local may point to the end of its card, so the second card that a mark covers is used up.
    const std::uint64_t first = address.constant + store.offset;
    const std::uint64_t last = local && *store.size > 0 ? first + *store.size - 1 : first;
    for (std::uint64_t card = first / cards_.card_size(); card <= last / cards_.card_size();
         ++card) {
      // An added local has another value at each store.
      if (local < first_local_ && !known_.Add({local, card})) continue;
      if (local) {
        AppendInstruction(code, kLocalGet, *local);
        AppendCardOfAddress(code, cards_);
      } else {
        AppendConstant(code, 0);
      }
      AppendStoreOfMark(code, table_ + card);
    }
    return code;
  }

  // The address as a constant, or in terms of a local that it has put there if need be.
  Operand FindAddress(const Store& store, std::size_t place) {
    // A sum may wrap around, which a mark cannot follow. Nothing lies at these first addresses.
    constexpr std::uint64_t kUnusedAddresses = 1024;
    const std::optional<Operand> known = OperandBelow(store.operands.size());
    if (known && known->kind == Operand::kConstant) return *known;
    if (known && known->kind == Operand::kLocal &&
        (known->constant == 0 ||
         (store.size && known->constant + store.offset + *store.size <= kUnusedAddresses))) {
      return *known;
    }
    const std::uint64_t local = LocalFor(known ? kMostOperands + known->height : 0, kI32);
    std::string& code = insertions_[known ? known->end : place];
    const std::size_t above = known ? 0 : store.operands.size();
    for (std::size_t i = above; i > 0; --i) {
      AppendInstruction(code, kLocalSet, LocalFor(i, store.operands[i - 1]));
    }
    AppendInstruction(code, kLocalTee, local);
    for (std::size_t i = 1; i <= above; ++i) {
      AppendInstruction(code, kLocalGet, LocalFor(i, store.operands[i - 1]));
    }
    return {.kind = Operand::kLocal, .local = local};
  }

  std::uint64_t LocalFor(std::size_t use, char type) {
    const std::pair local(use, type);
    const auto index =
        static_cast<std::size_t>(std::ranges::find(locals_, local) - locals_.begin());
    if (index == locals_.size()) locals_.push_back(local);
    return first_local_ + index;
  }

  const std::uint64_t layout_function_;
  const kernel::CardFormat cards_;
  const bool is_go_;
  std::uint32_t table_ = 0;
  std::uint64_t mark_range_ = 0;

  // The function that is being read.
  std::uint64_t first_local_ = 0;
  std::vector<std::pair<std::size_t, char>> locals_;
  std::map<std::size_t, std::string> insertions_;
  KnownMarks known_;
  std::vector<Block> blocks_;
};

}  // namespace

std::optional<std::string> WithWriteBarriers(std::string_view module, const BarrierOptions& options,
                                             std::optional<std::uint32_t>& card_table) {
  return BarrierWriter(module, options).Run(card_table);
}

void AppendMark(std::string& code, std::uint64_t card_table, kernel::CardFormat cards) {
  AppendCardOfAddress(code, cards);
  AppendStoreOfMark(code, card_table);
}

}  // namespace backtab
