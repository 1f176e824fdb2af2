#include "function_casts.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "cast_adapters.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class CastRewriter : ModuleEditor {
 public:
  CastRewriter(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module),
        stack_pointer_(symbols.FindGlobal("__stack_pointer")),
        placeholder_(symbols.FindFunction("__backtab_closure_0")),
        closure_handler_(symbols.FindFunction("__backtab_closure_call")) {}

  std::optional<std::string> Run(CastFunctions& added) {
    if (!Open() || !ReadFunctions() || calls_.empty()) return std::nullopt;
    // The types of calls have the first tags, and an adapter each.
    const auto adapters = static_cast<std::uint32_t>(tagged_.size());
    GrowTable(adapters);
    if (!understood_ || !Seek(kElements)) return std::nullopt;
    data_.resize(layout_.table_size);
    List([&] { ReadElements(); });
    if (!understood_) return std::nullopt;
    FindCompatiblePairs(adapters);
    PlaceData();
    if (!understood_) return std::nullopt;

    layout_.callee = AddGlobal(0);
    layout_.upper_half = AddGlobalOfType(kI64);
    AddExport("backtab:callee", kGlobalExport, layout_.callee);
    mismatch_ = AddFunction("mismatch", {{kI32, kI32}, {kI32}}, BodyOfMismatch(layout_));
    for (std::uint32_t tag = 1; tag <= adapters; ++tag) {
      added.checks[tagged_[tag - 1]] =
          AddFunction("check_call", {{kI32}, {kI32}}, BodyOfCheck(layout_, tag, mismatch_));
    }
    RewriteCalls();
    for (const auto& [tag, function] : shared_calls_)
      added.shared_calls[function] = tagged_[tag - 1];
    added.has_interpreter = has_interpreter_ && !has_other_table_;
    added.dispatcher = AddAdapters(adapters);
    return Write();
  }

 private:
  struct Call {
    std::size_t begin;
    std::size_t end;
    std::uint8_t opcode;
    std::uint8_t tag;
    std::uint64_t caller;
  };

  // A function with this many indirect calls makes them through one function for each type.
  static constexpr std::size_t kFewestSharedCalls = 256;

  // If it also has a switch with this many cases, it is an interpreter's main loop.
  static constexpr std::uint64_t kFewestOpcodes = 64;

  // Returns 0 if all tags are taken; calls of such a type are left as they are.
  std::uint8_t TagOf(std::uint64_t type) {
    if (type >= types().size()) understood_ = false;
    const auto index = static_cast<std::size_t>(std::ranges::find(tagged_, type) - tagged_.begin());
    if (index == UINT8_MAX) return 0;
    if (index == tagged_.size()) tagged_.push_back(type);
    return static_cast<std::uint8_t>(index + 1);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode == kBranchTable) {
      const std::size_t operands = position_;
      if (Number() >= kFewestOpcodes) with_large_switch_.insert(function_);
      position_ = operands;
    }
    if (opcode != kCallIndirect && opcode != kReturnCallIndirect) return Operands(opcode);
    const std::uint8_t tag = TagOf(Number());
    if (Number() != 0) {
      has_other_table_ = true;
    } else if (tag != 0) {
      calls_.push_back({place, position_, opcode, tag, function_});
    }
  }

  void GrowTable(std::uint32_t more) {
    constexpr std::uint64_t kLargestTable = 10'000'000;  // the engines' limit
    if (!Seek(kTables) || Number() == 0) understood_ = false;
    Type();
    const bool has_maximum = Byte() == 1;
    const std::size_t limits = position_;
    const std::uint64_t size = Number();
    if (size == 0 || size > kLargestTable) understood_ = false;
    layout_.table_size = static_cast<std::uint32_t>(size);
    std::string grown;
    AppendNumber(grown, size + more);
    if (has_maximum) AppendNumber(grown, Number() + more);
    Replace(limits, grown);
  }

  // Reads a segment as the linker writes them, and records the tag of each pointer.
  void ReadElements() {
    if (Number() != 0 || Byte() != kI32Constant) understood_ = false;
    std::uint64_t pointer = Number();
    if (Byte() != kEnd) understood_ = false;
    List([&] {
      const std::uint64_t function = Number();
      if (function >= function_types().size() || pointer >= data_.size()) understood_ = false;
      if (understood_) data_[pointer++] = static_cast<char>(TagOf(function_types()[function]));
    });
  }

  // The function that takes the calls of closures, if `type` is that of their placeholders.
  std::optional<std::uint64_t> HandlerOf(std::uint64_t type) const {
    if (!placeholder_ || !closure_handler_) return std::nullopt;
    if (std::max(*placeholder_, *closure_handler_) >= function_types().size()) return std::nullopt;
    const std::uint64_t of_handler = function_types()[*closure_handler_];
    if (of_handler >= types().size() || types()[of_handler].parameters.empty()) return std::nullopt;
    return function_types()[*placeholder_] == type ? closure_handler_ : std::nullopt;
  }

  void FindCompatiblePairs(std::uint32_t adapters) {
    layout_.tag_count = static_cast<std::uint32_t>(tagged_.size() + 1);
    std::string pairs((adapters + 1) * layout_.tag_count / 8 + 1, 0);
    for (std::uint32_t tag = 1; tag < layout_.tag_count; ++tag) {
      if (data_.find(static_cast<char>(tag)) == std::string::npos) continue;
      const std::optional<std::uint64_t> handler = HandlerOf(tagged_[tag - 1]);
      Signature callee = types()[handler ? function_types()[*handler] : tagged_[tag - 1]];
      if (handler) callee.parameters.pop_back();
      bool is_target = false;
      for (std::uint32_t call = 1; call <= adapters; ++call) {
        if (call == tag || !(handler || AreCompatible(types()[tagged_[call - 1]], callee)))
          continue;
        const std::uint32_t bit = call * layout_.tag_count + tag;
        pairs[bit / 8] = static_cast<char>(pairs[bit / 8] | 1 << bit % 8);
        is_target = true;
      }
      if (!is_target) continue;
      targets_.push_back(
          {static_cast<std::uint8_t>(tag), tagged_[tag - 1], callee, handler.value_or(0)});
      layout_.arguments = std::max(layout_.arguments, WidenedCount(callee.parameters));
    }
    data_ += pairs;
  }

  // The addresses of all other memory are fixed in the code, but the stack can begin lower.
  void PlaceData() {
    constexpr std::uint32_t kStackAlignment = 16;
    if (!stack_pointer_ || *stack_pointer_ >= globals().size()) {
      understood_ = false;
      return;
    }
    const std::size_t value = globals()[*stack_pointer_].mutability + 1;
    position_ = value;
    if (Byte() != kI32Constant) understood_ = false;
    const auto top = static_cast<std::uint32_t>(Number());
    if (data_.size() > top / 2) understood_ = false;
    layout_.tags = (top - static_cast<std::uint32_t>(data_.size())) & ~(kStackAlignment - 1);
    layout_.pairs = layout_.tags + layout_.table_size;
    std::string address;
    AppendConstant(address, static_cast<std::int32_t>(layout_.tags));
    Replace(value, address);
    AddElement(kData, ActiveSegment(layout_.tags, data_.size(), data_));
  }

  static std::string ActiveSegment(std::uint32_t offset, std::size_t count,
                                   std::string_view elements) {
    std::string segment = {0};
    AppendConstant(segment, static_cast<std::int32_t>(offset));
    AppendInstruction(segment, kEnd, count);
    return segment.append(elements);
  }

  std::string CheckedCall(std::uint8_t opcode, std::uint8_t tag) const {
    std::string code;
    AppendInstruction(code, kCall, mismatch_ + tag);
    AppendInstruction(code, opcode, tagged_[tag - 1]);
    AppendBytes(code, {0});
    return code;
  }

  // Returns a function that takes a call's arguments and its pointer. V8 optimizes each indirect
  // call for the targets that it has seen there, and discards the whole function at a new one. An
  // interpreter with hundreds of such calls would be compiled again and again.
  std::uint64_t SharedCall(std::uint8_t tag) {
    const auto [entry, is_new] = shared_calls_.try_emplace(tag);
    if (!is_new) return entry->second;
    Signature signature = types()[tagged_[tag - 1]];
    signature.parameters += char{kI32};
    std::string body = {0};
    for (std::size_t i = 0; i < signature.parameters.size(); ++i) {
      AppendInstruction(body, kLocalGet, i);
    }
    body += CheckedCall(kCallIndirect, tag) + char{kEnd};
    return entry->second = AddFunction("indirect_call", signature, body);
  }

  // The linker leaves both operands padded to five bytes, which makes room for the check.
  void RewriteCalls() {
    std::map<std::uint64_t, std::size_t> counts;  // by caller
    for (const Call& call : calls_) ++counts[call.caller];
    for (const auto& [begin, end, opcode, tag, caller] : calls_) {
      std::string code;
      if (opcode == kCallIndirect && counts[caller] >= kFewestSharedCalls) {
        has_interpreter_ = has_interpreter_ || with_large_switch_.contains(caller);
        // With room for the number of a function that a later pass adds.
        AppendInstruction(code, kCall, SharedCall(tag), keeps_offsets() ? 3 : 1);
      } else {
        code = CheckedCall(opcode, tag);
      }
      if (keeps_offsets() && code.size() > end - begin) continue;
      if (keeps_offsets()) code.resize(end - begin, kNop);
      Splice(begin, end, code);
    }
  }

  std::uint64_t AddAdapters(std::uint32_t count) {
    const std::uint64_t dispatcher =
        AddFunction("cast", {std::string(layout_.arguments, kI64), {kI64}},
                    BodyOfDispatcher(layout_, targets_));
    std::string adapters;
    for (std::uint32_t i = 0; i < count; ++i) {
      const Signature call = types()[tagged_[i]];
      AppendNumber(adapters, AddFunction("cast", call, BodyOfAdapter(layout_, call, dispatcher)));
    }
    AddElement(kElements, ActiveSegment(layout_.table_size, count, adapters));
    return dispatcher;
  }

  const std::optional<std::uint64_t> stack_pointer_;
  const std::optional<std::uint64_t> placeholder_;
  const std::optional<std::uint64_t> closure_handler_;
  std::vector<std::uint64_t> tagged_;  // type indices, by their tag less one
  std::vector<Call> calls_;
  std::set<std::uint64_t> with_large_switch_;  // functions
  bool has_interpreter_ = false;
  bool has_other_table_ = false;
  std::uint64_t mismatch_ = 0;  // The checks follow this function, in the order of their tags.
  std::map<std::uint8_t, std::uint64_t> shared_calls_;  // by tag
  std::vector<CastTarget> targets_;
  std::string data_;  // the tags, then the pairs
  CastLayout layout_ = {};
};

}  // namespace

std::optional<std::string> WithFunctionCasts(std::string_view module, const Symbols& symbols,
                                             CastFunctions& added) {
  return CastRewriter(module, symbols).Run(added);
}

}  // namespace backtab
