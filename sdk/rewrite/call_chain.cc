#include "call_chain.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "access_points.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

// i64.const with room for any offset, i64.or and global.set.
constexpr std::string_view kUnknownSite = "\x42\xff\xff\xff\xff\x07\x84\x24";

// The sanitizers go back by this much from a site to find its call, as from a return address.
constexpr std::uint32_t kSiteOffset = 4;

class CallChainWriter : ModuleEditor {
 public:
  CallChainWriter(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module),
        origins_(symbols.functions()),
        stack_pointer_(symbols.FindGlobal("__stack_pointer").value_or(0)),
        ring_function_(symbols.FindFunction(kCallRingFunction)),
        depth_function_(symbols.FindFunction("__sanitizer_call_depth")) {}

  std::optional<std::string> Run() {
    if (!Open() || !ReadFunctions()) return std::nullopt;
    call_ = AddGlobalOfType(kI64);
    enter_ = AddFunction("enter", {{kI64}, {kI64}}, char{0} + Enter(0) + char{kEnd});
    for (const auto& [index, origin] : origins_) {
      if (!origin.is_of_kernel() || BeginsStack(origin)) Rewrite(functions_[index], origin);
    }
    return Write();
  }

 private:
  static constexpr std::int32_t kRingSize = 1 << 15;
  enum : std::uint8_t {
    kShiftLeft = 0x74,
    kRotateLeft = 0x77,
    kWideAdd = 0x7c,
    kWideShiftLeft = 0x86,
    kWideShiftRight = 0x88,
    kNarrow = 0xa7,
    kWiden = 0xad,
  };

  struct Call {
    std::size_t begin;
    std::size_t end;
    std::optional<std::uint64_t> callee;
  };

  struct Function {
    // Where its locals are declared, and the index of one more.
    std::size_t begin = 0;
    std::size_t end = 0;
    std::uint64_t local = 0;
    std::vector<Call> calls;
  };

  // The main thread, other threads, contexts and signal handlers.
  static bool BeginsStack(const Origin& origin) {
    return origin.file.ends_with("/crt1.o") ||
           origin.file.find("/libc.a(start.main_") != std::string::npos ||
           origin.symbol == "__wasm_call_ctors" || origin.symbol == "backtab_run_terminating" ||
           (origin.file.ends_with("(thread.pthread_create.o)") &&
            origin.symbol != "__pthread_create" && origin.symbol != "StartThread") ||
           origin.file.ends_with("(context.call_entry.o)") ||
           origin.file.ends_with("(gate.signals.o)");
  }

  // These pass on the call that they got, so that traces do not show them.
  static bool IsHook(const Origin& origin) {
    return origin.is_of_sanitizer() &&
           (origin.file.ends_with("(library_calls.o)") || origin.file.ends_with("(stacks.o)"));
  }

  bool CallsSanitizer(const Call& call) const {
    const auto origin = call.callee ? origins_.find(*call.callee) : origins_.end();
    return origin != origins_.end() && origin->second.is_of_sanitizer();
  }

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    Function& function = functions_[function_];
    function.begin = position_;
    function.local = SignatureOf(function_).parameters.size() + ReadLocals();
    function.end = position_;
    ReadInstructions(end);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    std::optional<std::uint64_t> callee;
    if (opcode == kCall || opcode == kReturnCall) {
      callee = Number();
    } else if (opcode == kI32Constant && function_ == ring_function_) {
      ring_ = static_cast<std::uint32_t>(SignedNumber());
    } else {
      Operands(opcode);
    }
    if (opcode >= kCall && opcode <= kReturnCallIndirect)
      functions_[function_].calls.push_back({place, position_, callee});
  }

  bool MayReachSanitizer(const Call& call) {
    if (!call.callee || call.callee == depth_function_) return true;
    const auto origin = origins_.find(*call.callee);
    if (origin != origins_.end() && origin->second.is_of_kernel())
      return origin->second.symbol == kAccessPointFunction;
    // LLVM expects a tail call of this, after which its caller is not on the stack.
    if (origin != origins_.end() &&
        origin->second.symbol.find("ReportGenericErrorWrapper") != std::string::npos)
      return false;
    return !functions_[*call.callee].calls.empty();
  }

  bool IsRare(const Call& call) const {
    if (!CallsSanitizer(call)) return false;
    constexpr const char* kSigns[] = {"_report_",        "Report",          "__ubsan_",
                                      "_return_address", "_library_access", "__asan_load",
                                      "__asan_store",    "CheckFailed"};
    return std::ranges::any_of(kSigns, [&](const char* sign) {
      return origins_.at(*call.callee).symbol.find(sign) != std::string::npos;
    });
  }

  bool IsTail(const Call& call) const { return module_[call.begin] >= kReturnCall; }

  // Such a call passes on the one that its caller got, or a long chain would fill the ring.
  bool MayContinueChain(const Call& call) {
    const auto is_tail = [this](const Call& next) { return IsTail(next); };
    return IsTail(call) &&
           (!call.callee || std::ranges::any_of(functions_[*call.callee].calls, is_tail));
  }

  void Rewrite(Function function, const Origin& origin) {
    std::erase_if(function.calls, [this](const Call& call) { return !MayReachSanitizer(call); });
    if (function.calls.empty()) return;
    // A function that calls only to report an error enters the ring only then.
    const bool is_lazy =
        !BeginsStack(origin) &&
        std::ranges::all_of(function.calls, [this](const Call& call) { return IsRare(call); });
    position_ = function.begin;
    std::string start;
    AppendNumber(start, Number() + 1);
    const bool keeps_call = std::ranges::any_of(
        function.calls, [this](const Call& call) { return MayContinueChain(call); });
    start.append(module_, position_, function.end - position_);
    AppendNumber(start, keeps_call ? 2 : 1);
    AppendBytes(start, {kI64});
    if (keeps_call) {
      AppendInstruction(start, kGlobalGet, call_);
      AppendInstruction(start, kLocalSet, function.local + 1);
    }
    if (BeginsStack(origin)) {
      start += FirstDepth();
    } else {
      AppendInstruction(start, kGlobalGet, call_);
      if (!is_lazy && !IsHook(origin)) {
        AppendInstruction(start, kLocalSet, function.local);
        start += Enter(function.local);
      }
    }
    AppendInstruction(start, kLocalSet, function.local);
    Splice(function.begin, function.end, start);
    for (const Call& call : function.calls) {
      // The code that begins a stack is in a trace only as its sole frame.
      if (IsHook(origin) || (BeginsStack(origin) && !CallsSanitizer(call))) {
        HideCall(call, function.local);
      } else if (MayContinueChain(call)) {
        HideCall(call, function.local + 1);
      } else {
        RewriteCall(call, function.local, is_lazy);
      }
    }
  }

  void HideCall(const Call& call, std::uint64_t local) {
    std::string code;
    AppendInstruction(code, kLocalGet, local);
    AppendInstruction(code, kGlobalSet, call_);
    Splice(call.begin, call.end, code.append(module_, call.begin, call.end - call.begin));
  }

  void RewriteCall(const Call& call, std::uint64_t local, bool is_lazy) {
    std::string code;
    AppendInstruction(code, kLocalGet, local);
    if (is_lazy) AppendInstruction(code, kCall, enter_);
    if (call.callee && call.callee == depth_function_) {
      AppendBytes(code, {kI64Constant, 32, kWideShiftRight, kNarrow});
      return Splice(call.begin, call.end, code);
    }
    const auto origin = static_cast<std::uint32_t>(call.begin);
    std::vector<CodeOrigin> origins = {{static_cast<std::uint32_t>(code.size()), origin}};
    origins.push_back({origins[0].offset + kSiteOffset, origin});
    AppendNumber(code += kUnknownSite, call_);
    origins.push_back({static_cast<std::uint32_t>(code.size()), origin});
    code.append(module_, call.begin, call.end - call.begin);
    Splice(call.begin, call.end, code, std::move(origins));
  }

  // Stores the call that the local has, and pushes the next depth in the upper half.
  std::string Enter(std::uint64_t local) const {
    std::string depth;
    AppendInstruction(depth, kLocalGet, local);
    AppendBytes(depth, {kI64Constant, 32, kWideShiftRight});
    std::string code = depth;
    AppendBytes(code, {kNarrow});
    AppendConstant(code, kRingSize - 1);
    AppendBytes(code, {kI32And, kI32Constant, 3, kShiftLeft});
    AppendInstruction(code, kLocalGet, local);
    AppendAccess(code, kFirstStoreOpcode, kI64, ring_);
    AppendBytes(code += depth, {kI64Constant, 1, kWideAdd, kI64Constant, 32, kWideShiftLeft});
    return code;
  }

  // Fibonacci hashing of the stack pointer spreads the stacks over the ring.
  std::string FirstDepth() const {
    std::string code;
    AppendInstruction(code, kGlobalGet, stack_pointer_);
    AppendConstant(code, static_cast<std::int32_t>(0x9e37'79b1));
    AppendBytes(code, {kI32Multiply, kI32Constant, 15, kRotateLeft});
    AppendBytes(code, {kWiden, kI64Constant, 32, kWideShiftLeft});
    return code;
  }

  const std::map<std::uint64_t, Origin>& origins_;
  const std::uint64_t stack_pointer_;
  const std::optional<std::uint64_t> ring_function_;
  const std::optional<std::uint64_t> depth_function_;
  std::map<std::uint64_t, Function> functions_;
  std::uint32_t ring_ = 0;
  std::uint64_t call_ = 0;   // the global
  std::uint64_t enter_ = 0;  // Enter as a function
};

class CallSiteWriter : ModuleEditor {
 public:
  explicit CallSiteWriter(std::string_view module) : ModuleEditor(module), result_(module) {}

  std::optional<std::string> Run() {
    if (!Open() || !ReadFunctions()) return std::nullopt;
    return std::move(result_);
  }

 private:
  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    Operands(opcode);
    if (!module_.substr(place).starts_with(kUnknownSite)) return;
    std::string site;
    AppendNumber(site, place + kSiteOffset, position_ - place - 1);
    result_.replace(place + 1, site.size(), site);
  }

  std::string result_;
};

}  // namespace

std::optional<std::string> WithCallChain(std::string_view module, const Symbols& symbols) {
  return CallChainWriter(module, symbols).Run();
}

std::optional<std::string> WithCallSites(std::string_view module) {
  return CallSiteWriter(module).Run();
}

}  // namespace backtab
