#include "long_calls.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "interpreter_hints.h"
#include "module_editor.h"

namespace backtab {
namespace {

class LongCallFinder : ModuleEditor {
 public:
  LongCallFinder(std::string_view module, const Symbols& symbols,
                 const std::set<std::uint64_t>& allowed)
      : ModuleEditor(module),
        symbols_(symbols),
        allowed_(allowed),
        pthread_create_(symbols.FindFunction("pthread_create")),
        thrd_create_(symbols.FindFunction("thrd_create")) {}

  std::set<std::uint64_t> Run() {
    for (const char* name : {"main", "__main_argc_argv", "__original_main"}) {
      if (const auto function = symbols_.FindFunction(name)) pending_.insert({0, *function});
    }
    // An HTTP handler without `main` would make its first calls again in each request.
    if (pending_.empty() || !Open()) return {};
    nodes_.resize(function_types().size());
    for (const TableEntry& entry : ReadTableEntries()) by_pointer_[entry.pointer] = entry.function;
    if (!ReadFunctions()) return {};
    for (const auto& [pointer, function] : by_pointer_) {
      if (IsThreadOfLibcxx(function)) pending_.insert({0, function});
      Reach(function, kDistanceOfTable);
    }
    if (const auto constructors = symbols_.FindFunction("__wasm_call_ctors"))
      Reach(*constructors, kDistanceOfTable);
    return ChooseNearest();
  }

 private:
  // In bytes of code. One large function must not use up the budget.
  static constexpr std::size_t kBudget = 32'768;
  static constexpr std::size_t kLargestCharge = kBudget / 4;
  static constexpr std::size_t kLargestFunction = 2 * kBudget;
  static constexpr std::size_t kLargestEntry = 8 * kBudget;

  // A call has the distance 1, and more for each sign that its callee runs often.
  static constexpr std::size_t kDistanceOfLoop = 2;
  static constexpr std::size_t kDistanceOfArchive = 2;
  static constexpr std::size_t kDistanceOfTable = 4;

  struct Node {
    std::vector<std::pair<std::uint64_t, std::size_t>> callees;  // with their distances
    std::size_t callers = 0;
    std::size_t size = 0;
    bool starts_thread = false;
    bool has_loop = false;
    bool is_interpreter = false;
    bool is_optimized = false;
    bool is_reached = false;
  };

  struct OpenBlock {
    std::size_t begin = 0;
    std::size_t loops = 0;  // the open ones, including this block
    bool is_loop = false;
  };

  void ReadFunction(std::size_t place, std::size_t end) override {
    if (function_ >= nodes_.size()) return;
    nodes_[function_].size = end - position_;
    open_ = {OpenBlock{}};
    ModuleReader::ReadFunction(place, end);
    for (const std::uint64_t function : std::exchange(addressed_, {})) {
      if (nodes_[function_].starts_thread && SignatureOf(function) == Signature{{kI32}, {kI32}})
        pending_.insert({0, function});
    }
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    // No block is open in the offset of an element segment.
    if (open_.empty()) return Operands(opcode);
    if (opcode == kCall || opcode == kReturnCall) return AddCall(Number());
    if (opcode == kI32Constant) return ReadConstant();
    if (opcode == kBranchTable) return ReadSwitch();
    if (opcode == kEnd) return CloseBlock();
    const bool is_loop = opcode == kLoop;
    if (is_loop || opcode == kBlock || opcode == kIf || opcode == kTryTable)
      open_.push_back({place, open_.back().loops + (is_loop ? 1 : 0), is_loop});
    nodes_[function_].has_loop |= is_loop;
    nodes_[function_].is_optimized |= opcode == kLocalTee;
    Operands(opcode);
  }

  void ReadConstant() {
    constexpr std::size_t kSizeOfRelocation = 5;
    const std::size_t begin = position_;
    const std::uint64_t value = Number();
    if (position_ - begin != kSizeOfRelocation || !by_pointer_.contains(value)) return;
    addressed_.push_back(by_pointer_[value]);
    AddCall(addressed_.back());
  }

  void ReadSwitch() {
    std::set<std::uint64_t> targets;
    List([&] { targets.insert(Number()); });
    Number();  // the default
    if (targets.size() >= kFewestTargetsOfInterpreter) last_large_switch_ = position_;
  }

  // Most of an interpreter is a loop around a large switch.
  void CloseBlock() {
    const OpenBlock& block = open_.back();
    nodes_[function_].is_interpreter |= block.is_loop && last_large_switch_ > block.begin &&
                                        position_ - block.begin > nodes_[function_].size / 2;
    open_.pop_back();
  }

  void AddCall(std::uint64_t callee) {
    if (callee >= nodes_.size()) return;
    ++nodes_[callee].callers;
    nodes_[function_].starts_thread |= callee == pthread_create_ || callee == thrd_create_;
    nodes_[function_].callees.emplace_back(callee, 1 + open_.back().loops * kDistanceOfLoop);
  }

  std::string_view FileOf(std::uint64_t function) const {
    const auto found = symbols_.functions().find(function);
    return found == symbols_.functions().end() ? "" : found->second.file;
  }

  // The function of a std::thread or of std::async, into which a lambda is inlined.
  bool IsThreadOfLibcxx(std::uint64_t function) const {
    const auto found = symbols_.functions().find(function);
    if (found == symbols_.functions().end()) return false;
    const std::string_view name = found->second.symbol;
    return name.starts_with("_ZNSt3__114__thread_proxy") ||
           (name.starts_with("_ZNSt3__119__async_assoc_state") && name.ends_with("9__executeEv"));
  }

  void Reach(std::uint64_t function, std::size_t distance) {
    if (function >= nodes_.size()) return;
    distance += std::bit_width(nodes_[function].callers / 2);
    if (FileOf(function).ends_with(')')) distance += kDistanceOfArchive;
    pending_.insert({distance, function});
  }

  bool IsCandidate(std::uint64_t function, bool is_entry) const {
    const Node& node = nodes_[function];
    const bool is_of_rust_std = FileOf(function).find("/lib/rustlib/") != std::string_view::npos;
    // An interpreter itself is changed if its code may move.
    if (node.is_interpreter && (!keeps_offsets() || IsLinkedWithStubs(symbols_.link_map())))
      return false;
    return node.has_loop && node.size <= (is_entry ? kLargestEntry : kLargestFunction) &&
           (node.is_optimized || !keeps_offsets()) && allowed_.contains(function) &&
           !is_of_rust_std;
  }

  // Dijkstra's algorithm.
  std::set<std::uint64_t> ChooseNearest() {
    std::set<std::uint64_t> chosen;
    for (std::size_t used = 0; used < kBudget && !pending_.empty();) {
      const auto [distance, function] = *pending_.begin();
      pending_.erase(pending_.begin());
      if (function >= nodes_.size() || std::exchange(nodes_[function].is_reached, true)) continue;
      for (const auto& [callee, more] : nodes_[function].callees) Reach(callee, distance + more);
      if (!IsCandidate(function, distance == 0)) continue;
      chosen.insert(function);
      if (distance > 0) used += std::min(nodes_[function].size, kLargestCharge);
    }
    return chosen;
  }

  const Symbols& symbols_;
  const std::set<std::uint64_t>& allowed_;
  const std::optional<std::uint64_t> pthread_create_;
  const std::optional<std::uint64_t> thrd_create_;
  std::vector<std::uint64_t> addressed_;  // by the function that is being read
  std::vector<Node> nodes_;               // by function
  std::map<std::uint64_t, std::uint64_t> by_pointer_;
  std::set<std::pair<std::size_t, std::uint64_t>> pending_;  // distances and functions
  std::vector<OpenBlock> open_;
  std::size_t last_large_switch_ = 0;  // an offset in the module
};

}  // namespace

std::set<std::uint64_t> FindLongCalls(std::string_view module, const Symbols& symbols,
                                      const std::set<std::uint64_t>& allowed) {
  return LongCallFinder(module, symbols, allowed).Run();
}

}  // namespace backtab
