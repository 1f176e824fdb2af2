#include "recursion.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "call_graph.h"
#include "link_map.h"
#include "module_editor.h"
#include "module_writer.h"
#include "recursion_plan.h"

namespace backtab {
namespace {

class DepthCheckWriter : ModuleEditor {
 public:
  DepthCheckWriter(std::string_view module, const Symbols& symbols, const RecursionOptions& options)
      : ModuleEditor(module), symbols_(symbols), options_(options) {}

  std::optional<std::string> Run() {
    std::optional<CallGraph> graph = ReadCallGraph(module_, symbols_);
    if (!graph || !Open() || !FindRuntime()) return std::nullopt;
    graph_ = std::move(*graph);
    first_type_ = function_types().size();
    FindCallsOfCastChecks();
    TakeRuntimeCalls();
    ResolveSharedCalls();
    // Only an interpreter's calls have so many targets that engines do not inline them anyway.
    for (const auto& [call, bytes] : PlanDepthChecks(graph_, options_.casts.has_interpreter))
      AddCheck(call, bytes);
    WriteChecks();
    if (Seek(kTags)) RedirectCalls(switch_, AddGuardedSwitch());
    if (!understood_) return std::nullopt;
    return Write();
  }

 private:
  // As in sdk/kernel/gate/stack_chain.h.
  static constexpr std::int32_t kWindowSize = 4096;
  static constexpr std::int64_t kAlignment = 16;
  // What a call through a cast pointer takes. Its callee is not known.
  static constexpr std::int64_t kBytesOfCast = 128;
  static constexpr std::int64_t kBytesOfLargeFrames = 128;

  // A function that checks the depth and then calls `callee`.
  struct Check {
    std::uint64_t callee;  // a node of the graph
    std::int64_t bytes;    // as in DepthCheck
    // For an indirect call, the check of its pointer. That moves here, which spares a call.
    std::optional<std::uint64_t> cast_check;

    auto operator<=>(const Check&) const = default;
  };
  using Checks = std::map<Check, std::vector<Call>>;

  std::uint64_t Function(std::string_view name) {
    const std::optional<std::uint64_t> index = symbols_.FindFunction(name);
    if (!index || *index >= function_types().size()) understood_ = false;
    return index.value_or(0);
  }

  std::uint64_t Global(std::string_view name) {
    const std::optional<std::uint64_t> index = symbols_.FindGlobal(name);
    if (!index) understood_ = false;
    return index.value_or(0);
  }

  std::size_t ThreadLocalOffset(std::string_view name) {
    const Segment variable = SegmentInMap(symbols_.link_map(), name);
    if (variable.size == 0) understood_ = false;
    return variable.address;
  }

  bool FindRuntime() {
    stack_pointer_ = Global("__stack_pointer");
    storage_base_ = Global("__tls_base");
    window_ = ThreadLocalOffset("backtab_stack_windows");
    limit_ = ThreadLocalOffset("backtab_stack_limit");
    move_window_ = Function("backtab_stack_move_window");
    overflow_ = Function("backtab_stack_overflow");
    call_deeper_ = Function("backtab_stack_call_deeper");
    call_ = Function("backtab_stack_call");
    switch_ = Function("backtab_stack_switch");
    return_ = Function("backtab_stack_return");
    return understood_;
  }

  void FindCallsOfCastChecks() {
    std::set<std::uint64_t> checks;
    for (const auto& [type, check] : options_.casts.checks) checks.insert(check);
    for (const CallNode& node : graph_) {
      for (const Call& call : node.calls) {
        if (checks.contains(call.callee)) calls_of_cast_checks_[call.end] = call.begin - 1;
      }
    }
  }

  // Removes the calls that would put nearly all functions into one cycle. The kernel calls the
  // program only for signals, and then checks the depth itself. Any pointer may have been cast.
  // The base of a stack that can be captured must not get frames in between, either.
  void TakeRuntimeCalls() {
    for (std::size_t caller = 0; caller < graph_.size(); ++caller) {
      const auto origin = symbols_.functions().find(caller);
      const bool is_runtime = origin != symbols_.functions().end() &&
                              (origin->second.is_of_kernel() ||
                               origin->second.file.ends_with("/libc.a(process.continuation.o)"));
      std::erase_if(graph_[caller].calls, [&](const Call& call) {
        if (call.callee == call_ || call.callee == switch_) runtime_calls_.push_back(call);
        if (call.callee == options_.casts.dispatcher) AddCheck(call, kBytesOfCast);
        return is_runtime || call.callee == options_.casts.dispatcher;
      });
    }
  }

  // Makes each call of a shared function the indirect call that it stands for. It may stay
  // unchecked, so its caller bears that function's frame.
  void ResolveSharedCalls() {
    for (CallNode& node : graph_) {
      std::int64_t frame = 0;
      for (Call& call : node.calls) {
        const auto shared = options_.casts.shared_calls.find(call.callee);
        if (shared == options_.casts.shared_calls.end()) continue;
        frame = std::max(frame, graph_[call.callee].engine_frame);
        call.kind = CallKind::kIndirect;
        call.callee = first_type_ + shared->second;
      }
      node.engine_frame += frame;
    }
  }

  // An indirect call takes its pointer last.
  Signature SignatureOfCallee(std::uint64_t node) {
    if (node < first_type_) return SignatureOf(node);
    const Signature& type = types()[node - first_type_];
    return {type.parameters + char{kI32}, type.results};
  }

  // Extends an indirect call to the instructions that its check replaces. Returns the check of the
  // pointer if that is among them.
  std::optional<std::uint64_t> ExtendIndirectCall(Call& call) const {
    const bool is_shared = module_[--call.begin] == kCall;
    const auto check = options_.casts.checks.find(call.callee - first_type_);
    if (check == options_.casts.checks.end()) return std::nullopt;
    if (is_shared) return check->second;
    const auto before = calls_of_cast_checks_.find(call.begin);
    if (before == calls_of_cast_checks_.end()) return std::nullopt;
    call.begin = before->second;
    return check->second;
  }

  bool UsesOtherTable(const Call& call) {
    if (call.kind != CallKind::kIndirect || module_[call.begin - 1] == kCall) return false;
    position_ = call.begin;
    Number();
    return Number() != 0;
  }

  void AddCheck(Call call, std::int64_t bytes) {
    if (UsesOtherTable(call)) return;
    const Signature signature = SignatureOfCallee(call.callee);
    // References cannot be handed to another stack through memory.
    const auto is_number = [](char type) { return type >= kV128; };
    if (signature.results.size() > 1 ||
        !std::ranges::all_of(signature.parameters + signature.results, is_number)) {
      return;
    }
    if (options_.has_large_frames && call.kind != CallKind::kTableEntry) {
      bytes = std::max(bytes, kBytesOfLargeFrames - graph_[call.callee].memory_frame);
    }
    if (bytes > 0) {
      bytes = std::min<std::int64_t>(bytes + kAlignment - 1, INT32_MAX) / kAlignment * kAlignment;
    } else if (graph_[call.callee].memory_frame < kLargeFrame) {
      bytes = 0;
    }
    const auto cast_check =
        call.kind == CallKind::kIndirect ? ExtendIndirectCall(call) : std::nullopt;
    checks_[signature][{call.callee, bytes, cast_check}].push_back(call);
  }

  void Redirect(const Call& call, std::uint64_t callee) {
    const std::size_t room = keeps_offsets() ? call.end - call.begin : 1;
    std::string code;
    if (call.kind == CallKind::kIndirect) {
      AppendInstruction(code, kCall, callee);
      code.resize(std::max(room, code.size()), kNop);
    } else {
      AppendNumber(code, callee, room);
    }
    Splice(call.begin, call.end, std::move(code));
  }

  void RedirectCalls(std::uint64_t from, std::uint64_t to) {
    for (const Call& call : runtime_calls_) {
      if (call.callee == from) Redirect(call, to);
    }
  }

  // The checks of each signature share one function for when the stack pointer has left the window.
  // It takes a check's arguments and its number.
  void WriteChecks() {
    std::vector<std::string> calls;
    for (const auto& [signature, checks] : checks_) {
      const std::uint64_t first = function_types().size();
      const std::uint64_t outside = first + checks.size();
      for (const auto& [check, sites] : checks) {
        const auto number = static_cast<std::int32_t>(function_types().size() - first);
        // The host's messages about a function pointer take the callee from this name.
        const std::string name =
            check.callee < first_type_ ? "depth_" + std::to_string(check.callee) : "depth";
        const std::uint64_t function =
            AddFunction(name, signature, BodyOfCheck(check, outside, number));
        for (const Call& site : sites) Redirect(site, function);
      }
      const Signature numbered = {signature.parameters + char{kI32}, signature.results};
      AddFunction("window", numbered, BodyOfOutside(numbered, calls.size(), first, checks.size()));
      calls.push_back(CallFromMemory(numbered, outside));
    }
    if (calls.empty()) return;
    std::string number = {kLocalGet, 0};
    AppendAccess(number, kFirstLoadOpcode, kI32, kGroupOffset);
    std::string body = {0};
    AppendSwitch(body, number, calls);
    RedirectCalls(call_, AddFunction("call", {{kI32}, {}}, body + char{kEnd}));
  }

  void AppendThreadLocal(std::string& code, std::size_t offset) const {
    AppendInstruction(code, kGlobalGet, storage_base_);
    AppendAccess(code, kFirstLoadOpcode, kI32, offset);
  }

  void AppendMove(std::string& code, std::int64_t bytes) const {
    AppendInstruction(code, kGlobalGet, stack_pointer_);
    AppendConstant(code, static_cast<std::int32_t>(bytes));
    AppendBytes(code, {kI32Add});
    AppendInstruction(code, kGlobalSet, stack_pointer_);
  }

  std::string BodyOfCheck(const Check& check, std::uint64_t outside, std::int32_t number) {
    const std::size_t parameters = SignatureOfCallee(check.callee).parameters.size();
    std::string code = check.bytes < 0 ? std::string{1, 1, kI32} : std::string{0};
    // if (stack_pointer - window <= kWindowSize)
    AppendInstruction(code, kGlobalGet, stack_pointer_);
    AppendThreadLocal(code, window_);
    if (check.bytes < 0) AppendInstruction(code, kLocalTee, parameters);
    AppendBytes(code, {kI32Subtract});
    AppendConstant(code, kWindowSize + 1);
    AppendBytes(code, {kI32LessUnsigned, kIf, kNoResult});
    if (check.bytes < 0) AppendLowering(code, check, parameters);
    if (check.bytes > 0) AppendMove(code, -check.bytes);
    AppendCall(code += LocalGets(parameters), check);
    if (check.bytes > 0) AppendMove(code, check.bytes);
    if (check.bytes < 0) {
      AppendInstruction(code, kGlobalGet, storage_base_);
      AppendInstruction(code, kLocalGet, parameters);
      AppendAccess(code, kFirstStoreOpcode, kI32, window_);
    }
    AppendBytes(code, {kReturn, kEnd});
    code += LocalGets(parameters);
    AppendConstant(code, number);
    AppendInstruction(code, kCall, outside);
    return code + char{kEnd};
  }

  void AppendCall(std::string& code, const Check& check) const {
    // With room for the number of a wrapper (first_calls.h).
    const std::size_t room = keeps_offsets() ? 3 : 1;
    if (check.callee < first_type_) return AppendInstruction(code, kCall, check.callee, room);
    if (check.cast_check) AppendInstruction(code, kCall, *check.cast_check);
    AppendInstruction(code, kCallIndirect, check.callee - first_type_);
    AppendBytes(code, {0});
  }

  // Lowers the window, which is in the local `window`, by what the callee's frame has too much.
  // That may take it below the stack's limit, so the frame itself is checked here.
  void AppendLowering(std::string& code, const Check& check, std::size_t window) const {
    AppendInstruction(code, kGlobalGet, stack_pointer_);
    AppendThreadLocal(code, limit_);
    AppendConstant(code, static_cast<std::int32_t>(graph_[check.callee].memory_frame));
    AppendBytes(code, {kI32Add, kI32LessUnsigned, kIf, kNoResult});
    AppendThreadLocal(code, limit_);
    AppendInstruction(code, kCall, overflow_);
    AppendBytes(code, {kUnreachable, kEnd});
    AppendInstruction(code, kGlobalGet, storage_base_);
    AppendInstruction(code, kLocalGet, window);
    AppendConstant(code, static_cast<std::int32_t>(check.bytes));
    AppendBytes(code, {kI32Add});
    AppendAccess(code, kFirstStoreOpcode, kI32, window_);
  }

  // A call goes to a new stack as a record in memory: the result, the number of the signature, and
  // the arguments.
  static constexpr std::size_t kGroupOffset = 16;
  static constexpr std::size_t kArgumentsOffset = 20;

  std::string BodyOfOutside(const Signature& numbered, std::size_t group, std::uint64_t first,
                            std::size_t count) const {
    std::string record;
    AppendInstruction(record, kGlobalGet, stack_pointer_);
    std::string stores = record;
    AppendConstant(stores, static_cast<std::int32_t>(group));
    AppendAccess(stores, kFirstStoreOpcode, kI32, kGroupOffset);
    std::size_t size = kArgumentsOffset;
    for (std::size_t i = 0; i < numbered.parameters.size(); ++i) {
      AppendInstruction(stores += record, kLocalGet, i);
      AppendAccess(stores, kFirstStoreOpcode, numbered.parameters[i], size);
      size += SizeOf(numbered.parameters[i]);
    }
    const std::int64_t aligned = (static_cast<std::int64_t>(size) + kAlignment - 1) & -kAlignment;

    std::string code = char{0} + record;
    AppendInstruction(code, kCall, move_window_);
    AppendBytes(code, {kI32IsZero, kIf, kNoResult});
    AppendMove(code, -aligned);
    AppendInstruction(code += stores + record, kCall, call_deeper_);
    for (const char type : numbered.results)
      AppendAccess(code += record, kFirstLoadOpcode, type, 0);
    AppendMove(code, aligned);
    AppendBytes(code, {kReturn, kEnd});

    const std::size_t parameters = numbered.parameters.size() - 1;
    std::vector<std::string> retries(count, LocalGets(parameters));
    for (std::string& retry : retries) {
      AppendInstruction(retry, kCall, first++);
      AppendBytes(retry, {kReturn});
    }
    std::string number;
    AppendInstruction(number, kLocalGet, parameters);
    AppendSwitch(code, number, retries);
    return code + char{kEnd};
  }

  static std::string CallFromMemory(const Signature& numbered, std::uint64_t outside) {
    std::string code;
    if (!numbered.results.empty()) AppendBytes(code, {kLocalGet, 0});
    std::size_t offset = kArgumentsOffset;
    for (const char type : numbered.parameters) {
      AppendBytes(code, {kLocalGet, 0});
      AppendAccess(code, kFirstLoadOpcode, type, offset);
      offset += SizeOf(type);
    }
    AppendInstruction(code, kCall, outside);
    for (const char type : numbered.results) AppendAccess(code, kFirstStoreOpcode, type, 0);
    return code + char{kReturn};
  }

  // The kernel is compiled without exceptions, so that programs without any run in more hosts.
  std::uint64_t AddGuardedSwitch() {
    std::string code;
    AppendBytes(code, {0, kBlock, kExceptionReference, kTryTable, kNoResult, 1, kCatchAnyReference,
                       0, kLocalGet, 0});
    AppendInstruction(code, kCall, switch_);
    AppendBytes(code, {kEnd, kReturn, kEnd, kLocalGet, 0});
    AppendInstruction(code, kCall, return_);
    AppendBytes(code, {kThrowReference, kEnd});
    return AddFunction("switch", {{kI32}, {}}, code);
  }

  const Symbols& symbols_;
  const RecursionOptions& options_;
  CallGraph graph_;
  std::uint64_t first_type_ = 0;                             // a node
  std::map<std::size_t, std::size_t> calls_of_cast_checks_;  // where they begin, by their ends
  std::vector<Call> runtime_calls_;                          // those of `call_` and `switch_`
  std::map<Signature, Checks> checks_;

  // Globals.
  std::uint64_t stack_pointer_ = 0;
  std::uint64_t storage_base_ = 0;
  // Offsets in thread-local storage.
  std::size_t window_ = 0;
  std::size_t limit_ = 0;
  // Functions of the run-time half.
  std::uint64_t move_window_ = 0;
  std::uint64_t overflow_ = 0;
  std::uint64_t call_deeper_ = 0;
  std::uint64_t call_ = 0;
  std::uint64_t switch_ = 0;
  std::uint64_t return_ = 0;
};

}  // namespace

bool CanChainStacks(const Symbols& symbols) {
  return symbols.FindFunction("backtab_stack_call_deeper").has_value();
}

std::optional<std::string> WithDepthChecks(std::string_view module, const Symbols& symbols,
                                           const RecursionOptions& options) {
  return DepthCheckWriter(module, symbols, options).Run();
}

}  // namespace backtab
