#include "tail_calls.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class TrampolineWriter : ModuleEditor {
 public:
  explicit TrampolineWriter(std::string_view module) : ModuleEditor(module) {}

  std::optional<std::string> Run() {
    if (!Open() || Seek(kTags) || !ReadFunctions() || sites_.empty()) return std::nullopt;
    std::map<std::uint64_t, std::uint32_t> pointers;  // by function
    for (const auto& [function, begin, end, pointer] : ReadTableEntries()) {
      references_.push_back({function, begin, end});
      pointers.emplace(function, pointer);
    }
    if (Seek(kExports)) List([this] { ReadExport(); });
    if (!understood_) return std::nullopt;

    pending_ = AddGlobal(0);
    called_pointer_ = AddGlobal(0);
    for (const auto& [target, sites] : sites_) Defer(target, sites);
    std::map<std::string, std::uint64_t> loops;  // by results
    for (const auto& [results, calls] : calls_) loops[results] = AddLoop(results, calls);
    for (auto& [function, wrapper] : wrappers_) {
      wrapper = AddWrapper(function, pointers[function], loops[SignatureOf(function).results]);
    }
    for (const auto& [function, begin, end] : references_) {
      if (!wrappers_.contains(function)) continue;
      std::string index;
      AppendNumber(index, wrappers_[function], end - begin);
      Splice(begin, end, index);
    }
    return Write();
  }

 private:
  struct Target {
    std::uint64_t index;  // of a function, or with a table that of a type
    std::optional<std::uint64_t> table;

    auto operator<=>(const Target&) const = default;
  };
  // Where a function's index is in the module.
  struct Reference {
    std::uint64_t function;
    std::size_t begin;
    std::size_t end;
  };
  using Sites = std::vector<std::pair<std::size_t, std::size_t>>;

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode == kCall || opcode == kReferenceToFunction) return ReadReference();
    if (opcode != kReturnCall && opcode != kReturnCallIndirect) return Operands(opcode);
    Target target = {Number(), std::nullopt};
    if (opcode == kReturnCallIndirect) {
      target.table = Number();
      understood_ &= target.index < types().size();
    }
    // Earlier passes leave these in place of padding.
    while (position_ < module_.size() && module_[position_] == kNop) ++position_;
    sites_[target].emplace_back(place, position_);
    wrappers_[function_] = 0;
  }

  void ReadReference() {
    const std::size_t begin = position_;
    const std::uint64_t function = Number();
    references_.push_back({function, begin, position_});
  }

  void ReadExport() {
    Text();
    if (Byte() == kFunctionExport) return ReadReference();
    Number();
  }

  // Makes `sites` call a function that only records the call, and notes how the loop makes it.
  void Defer(const Target& target, const Sites& sites) {
    Signature signature = target.table ? types()[target.index] : SignatureOf(target.index);
    if (target.table) signature.parameters += char{kI32};
    std::string body = {0};
    std::string call;
    for (std::size_t i = 0; i < signature.parameters.size(); ++i) {
      const bool is_pointer = target.table == 0U && i + 1 == signature.parameters.size();
      const std::uint64_t global =
          is_pointer ? called_pointer_ : GlobalForArgument(i, signature.parameters[i]);
      AppendInstruction(body, kLocalGet, i);
      AppendInstruction(body, kGlobalSet, global);
      AppendInstruction(call, kGlobalGet, global);
    }
    AppendInstruction(call, target.table ? kCallIndirect : kCall, target.index);
    if (target.table) AppendNumber(call, *target.table);
    std::vector<std::string>& calls = calls_[signature.results];
    calls.push_back(call);
    body += Assignment(pending_, calls.size());
    for (const char type : signature.results) AppendZero(body, type);

    std::string code;
    AppendInstruction(code, kCall, AddFunction("tail_call", signature, body + char{kEnd}));
    AppendBytes(code, {kReturn});
    for (const auto& [begin, end] : sites) {
      const std::size_t room = keeps_offsets() ? std::max(end - begin, code.size()) : code.size();
      Splice(begin, end, code + std::string(room - code.size(), kNop));
    }
  }

  // The function takes the results of the first call of a chain, and returns those of the last.
  std::uint64_t AddLoop(const std::string& results, const std::vector<std::string>& calls) {
    std::vector<std::string> cases = {LocalGets(results.size()) + char{kReturn}};
    for (const std::string& call : calls) {
      std::string code = Assignment(pending_, 0) + call;
      for (std::size_t i = results.size(); i > 0; --i) AppendInstruction(code, kLocalSet, i - 1);
      AppendInstruction(code, kBranch, calls.size() - cases.size());
      cases.push_back(code);
    }
    std::string number;
    AppendInstruction(number, kGlobalGet, pending_);
    std::string body = {0, kLoop, kNoResult};
    AppendSwitch(body, number, cases);
    AppendBytes(body, {kEnd, kUnreachable, kEnd});
    return AddFunction("trampoline", {results, results}, body);
  }

  std::uint64_t AddWrapper(std::uint64_t function, std::uint32_t pointer, std::uint64_t loop) {
    const Signature signature = SignatureOf(function);
    std::string call = LocalGets(signature.parameters.size());
    AppendInstruction(call, kCall, function);
    std::string body = {0};
    if (pointer != 0) {
      AppendInstruction(body, kGlobalGet, called_pointer_);
      AppendConstant(body, static_cast<std::int32_t>(pointer));
      AppendBytes(body, {kI32Equal, kIf, kNoResult});
      AppendBytes(body += Assignment(called_pointer_, 0) + call, {kReturn, kEnd});
    }
    AppendInstruction(body += call, kCall, loop);
    // The host's messages about a function pointer take the callee from this name.
    return AddFunction("wrapper_" + std::to_string(function), signature, body + char{kEnd});
  }

  std::uint64_t GlobalForArgument(std::size_t position, char type) {
    const auto [global, is_new] = arguments_.try_emplace({position, type});
    if (is_new) global->second = AddGlobalOfType(type);
    return global->second;
  }

  static std::string Assignment(std::uint64_t global, std::size_t value) {
    std::string code;
    AppendConstant(code, static_cast<std::int32_t>(value));
    AppendInstruction(code, kGlobalSet, global);
    return code;
  }

  std::map<Target, Sites> sites_;
  std::vector<Reference> references_;
  std::map<std::uint64_t, std::uint64_t> wrappers_;        // by function with tail calls
  std::map<std::string, std::vector<std::string>> calls_;  // the loops' code, by results

  // Globals.
  std::uint64_t pending_ = 0;         // the number of the call in its loop, or 0
  std::uint64_t called_pointer_ = 0;  // that call's pointer, until its wrapper has seen it
  std::map<std::pair<std::size_t, char>, std::uint64_t> arguments_;
};

}  // namespace

std::optional<std::string> WithoutTailCalls(std::string_view module) {
  return TrampolineWriter(module).Run();
}

}  // namespace backtab
