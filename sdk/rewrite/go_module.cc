#include "go_module.h"

#include <algorithm>

#include "branch_hints.h"
#include "go_code.h"
#include "go_switches.h"
#include "module_editor.h"
#include "module_writer.h"
#include "shared_memory_use.h"
#include "write_barriers.h"

namespace backtab {
namespace {

class GoModule : ModuleEditor {
 public:
  GoModule(std::string_view module, const PassSwitches& switches, std::string& problem)
      : ModuleEditor(module), switches_(switches), problem_(problem) {}

  std::optional<std::string> Run() {
    if (Open()) names_ = FunctionNames();
    if (imports() > 0) {
      problem_ = std::string(Seek(kImports) && Number() > 0 ? Text() : "") +
                 " is imported with //go:wasmimport, which Linux programs cannot do; build for "
                 "GOOS=wasip1 instead";
      return std::nullopt;
    }
    enter_kernel_ = Find("internal_runtime_syscall_linux.enterKernel");
    AddEntries();
    AddPoints();
    AddSwitches();
    AddSimulatorEntries();
    if (!problem_.empty() || !ReadFunctions()) {
      if (problem_.empty()) problem_ = "the output of Go's linker is damaged; build it again";
      return std::nullopt;
    }
    std::string module = Write();
    if (std::optional<std::uint32_t> table; GoMayStoreToFiles(module_)) {
      module =
          WithWriteBarriers(module, {layout_, kernel::kLargeCards, true}, table).value_or(module);
    }
    return WithBranchHints(module, {std::nullopt, {points_.budget}}).value_or(module);
  }

 private:
  // These are also in gate.s and trap.go.
  static constexpr std::uint8_t kKernelSlot = 1;
  enum Trap : std::uint8_t { kAtEntry, kInLoop };

  static constexpr std::uint8_t kWord = 8;
  static constexpr std::uint8_t kI64Or = 0x84;
  static constexpr std::uint8_t kI64ShiftLeft = 0x86;
  static constexpr std::uint8_t kWrap = 0xa7;
  static constexpr std::uint8_t kExtend = 0xad;

  std::uint64_t Find(std::string_view name) {
    const auto found = std::ranges::find(names_, name);
    if (found == names_.end()) problem_ = "the program lacks the runtime; build it with backtab go";
    return static_cast<std::uint64_t>(found - names_.begin());
  }

  // Leaves the function's result on the stack.
  void CallGo(std::string& code, std::string_view name) {
    AppendConstant(code, 0);
    AppendInstruction(code, kCall, Find(name));
  }

  std::uint64_t Add(std::string_view name, const Signature& signature, const std::string& code) {
    return AddFunction(name, signature, code + char{kEnd});
  }

  void AddEntries() {
    std::string code = {0, kLocalGet, 2, kGlobalSet, kGoStackPointer};
    AppendBytes(code, {kLocalGet, 3, kExtend, kGlobalSet, kGoroutine});
    AppendInstruction(code, kCall, Find("_rt0_wasm_wasip1"));
    AddExport("backtab_enter", kFunctionExport, Add("enter", {std::string(4, kI32), ""}, code));
    code = std::string(1, 0);
    CallGo(code, "runtime.imageLayout");
    layout_ = Add("layout", {"", {kI32}}, code);
    AddExport("backtab:layout", kFunctionExport, layout_);
    AddExport("__indirect_function_table", kTableExport, 0);
  }

  // Reports a point to the runtime, which answers with the next budget. The point's program counter
  // stays in the local `pc`.
  std::string Report(Trap trap, std::uint8_t pc) {
    std::string code = {1, 1, kI64};
    AppendInstruction(code, kGlobalGet, points_.budget);
    AppendBytes(code, {kExtend, kI64Constant, 16, kI64ShiftLeft});
    if (trap == kInLoop) AppendBytes(code, {kLocalGet, 0, kExtend, kI64Or});
    AppendBytes(code, {kLocalTee, pc, kGlobalSet, kGoResult0});
    AppendBytes(code, {kI64Constant, trap, kGlobalSet, kGoResult1});
    CallGo(code, "runtime.trap");
    AppendInstruction(code, kGlobalSet, points_.budget);
    return code;
  }

  static void Push(std::string& code, std::uint8_t local) {
    MoveStackPointer(code, kI32Subtract);
    AppendBytes(code, {kGlobalGet, kGoStackPointer, kLocalGet, local});
    AppendAccess(code, kFirstStoreOpcode, kI64, 0);
  }

  void AddPoints() {
    for (const std::string_view name : names_) {
      const bool is_runtime = name.starts_with("runtime.") || name.starts_with("internal_runtime_");
      points_.in_function.push_back(!is_runtime && switches_.loops != PreemptedLoops::kNone);
    }
    points_.grow_with_closure = Find("runtime.morestack");
    points_.grow = Find("runtime.morestack_noctxt");
    points_.budget = AddGlobal(0);
    points_.at_entry = Add("point", {}, Report(kAtEntry, 0));
    // No budget means that the goroutine must stop here. The collector then needs its registers.
    std::string code = Report(kInLoop, kGoRegisters + 1);
    AppendInstruction(code, kGlobalGet, points_.budget);
    AppendBytes(code, {kBranchIf, 0});
    for (std::uint8_t local = kGoRegisters + 1; local > 0; --local) Push(code, local);
    CallGo(code, "runtime.stopInLoop");
    AppendBytes(code, {kDrop});
    points_.in_loop = Add("point", {char{kI32} + std::string(kGoRegisters, kI64), ""}, code);
  }

  static void MoveStackPointer(std::string& code, std::uint8_t operation) {
    AppendBytes(code, {kGlobalGet, kGoStackPointer, kI32Constant, kWord, operation});
    AppendBytes(code, {kGlobalSet, kGoStackPointer});
  }

  void AddSwitches() {
    for (const std::string_view name : names_) stalls_.events.push_back(GoEventOf(name));
    stalls_.enabled = AddGlobal(0);
    stalls_.caller = AddGlobal(0);
    std::string caller;
    AppendInstruction(caller, kGlobalGet, stalls_.caller);
    std::string code = {0, kLocalGet, 1, kI32Constant, 0, kI32Less, kIf, kNoResult};
    AppendBytes(code += caller, {kI32IsZero, kBranchIf, 1, kLocalGet, 1});
    AppendBytes(code += caller, {kI32Add, kLocalSet, 1, kEnd});
    // Other goroutines change it during a stall.
    AppendBytes(code += caller, {kLocalGet, 0});
    AppendBytes(code,
                {kExtend, kGlobalSet, kGoResult1, kLocalGet, 1, kExtend, kGlobalSet, kGoResult0});
    Push(code, 2);
    CallGo(code, "runtime.switchPoint");
    AppendInstruction(code += char{kDrop}, kGlobalSet, stalls_.caller);
    stalls_.point = Add("point", {{kI32, kI32, kI64}, ""}, code);
    // The call's return address is on the stack already, below its first argument.
    code = {0, kGlobalGet, kGoStackPointer};
    AppendAccess(code, kFirstLoadOpcode, kI32, kWord);
    AppendBytes(code, {kLocalGet, 0, kGlobalGet, kGoStackPointer});
    AppendAccess(code, kFirstLoadOpcode, kI64, 0);
    MoveStackPointer(code, kI32Add);
    AppendInstruction(code, kCall, stalls_.point);
    MoveStackPointer(code, kI32Subtract);
    stalls_.before_call = Add("point", {{kI32}, ""}, code);
    if (switches_.simulation) stalls_.before_access = std::bind_front(&GoModule::AccessPoint, this);
  }

  std::uint64_t AccessPoint(const std::string& operands) {
    std::uint64_t& function = access_points_[operands];
    if (function != 0) return function;
    std::string code(1, 0);
    for (std::size_t i = 0; i < operands.size(); ++i) AppendInstruction(code, kLocalGet, i);
    AppendInstruction(code, kGlobalGet, stalls_.enabled);
    AppendBytes(code, {kI32IsZero, kBranchIf, 0, kLocalGet, 0});
    AppendInstruction(code, kLocalGet, operands.size());
    AppendBytes(code, {kI32Add});
    for (const std::size_t i : {1U, 2U}) AppendInstruction(code, kLocalGet, operands.size() + i);
    AppendInstruction(code, kCall, stalls_.point);
    return function = Add("access", {operands + std::string{kI32, kI32, kI64}, operands}, code);
  }

  // For shim/src/sim/go. The first two return the slots of simulator.go.
  void AddSimulatorEntries() {
    std::string code;
    const auto finish = [&](const std::string& name) {
      const std::string body = '\0' + std::exchange(code, {});
      AddExport("backtab:go-" + name, kFunctionExport, Add(name, {"", {kI32}}, body));
    };
    code = {kI32Constant, 2, kI32Constant, 1};
    AppendInstruction(code, kGlobalSet, stalls_.enabled);
    finish("points");
    code = {kI32Constant, 3};
    finish("frames");
    CallGo(code, "runtime.processID");
    finish("process");
    // Looking must neither reach a preemption point nor bring one closer.
    AppendInstruction(code, kGlobalGet, points_.budget);
    AppendConstant(code, INT32_MAX);
    AppendInstruction(code, kGlobalSet, points_.budget);
    CallGo(code, "runtime.inspect");
    AppendInstruction(code += char{kDrop}, kGlobalSet, points_.budget);
    AppendConstant(code, 0);
    finish("inspect");
  }

  // Sets g.stackguard1, where simulator.go looks for the stack pointer of a thread in the kernel.
  static void NoteStackPointer(std::string& code, std::uint8_t opcode, std::uint8_t operand) {
    AppendBytes(code, {kGlobalGet, kGoroutine, kWrap, opcode, operand, kExtend});
    AppendAccess(code, kFirstStoreOpcode, kI64, std::size_t{3} * kWord);
  }

  // Other threads and processes use the globals during the call.
  std::string KernelCall() {
    constexpr std::uint8_t kArguments = 7;
    constexpr std::uint8_t kResult3 = kGoResult0 + 3;
    std::string code = {0, kGlobalGet, kGoroutine, kGlobalGet, kGoStackPointer, kLocalTee, 0};
    for (std::size_t i = 1; i <= kArguments; ++i) {
      AppendBytes(code, {kLocalGet, 0});
      AppendAccess(code, kFirstLoadOpcode, kI32, i * kWord);
    }
    NoteStackPointer(code, kLocalGet, 0);
    AppendBytes(code, {kI64Constant, 0, kGlobalSet, kGoroutine});
    // The kernel is told of no stack, because Go's are part of the heap.
    AppendBytes(code, {kI32Constant, 0, kI32Constant, kKernelSlot});
    AppendInstruction(code, kCallIndirect, AddType({std::string(kArguments + 1, kI32), {kI64}}));
    AppendNumber(code, 0);
    AppendAccess(code, kFirstStoreOpcode, kI64, std::size_t{kArguments + 1} * kWord);
    // Only a thread that has trapped leaves its goroutine there. Its stack is wanted for a report.
    AppendBytes(code, {kGlobalGet, kGoroutine, kWrap, kIf, kNoResult, kGlobalGet, kGoStackPointer});
    AppendBytes(code, {kExtend, kGlobalSet, kResult3, kEnd});
    AppendBytes(code, {kGlobalSet, kGoroutine, kLocalGet, 0, kI32Constant, kWord, kI32Add});
    NoteStackPointer(code, kI32Constant, 0);
    AppendBytes(code, {kGlobalSet, kGoStackPointer, kI32Constant, 0, kEnd});
    return code;
  }

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = std::exchange(position_, end);
    if (function_ == enter_kernel_) return Replace(begin, KernelCall());
    const std::string_view name = function_ < names_.size() ? names_[function_] : "";
    const std::optional<std::string> body =
        RewriteGoFunction(module_.substr(begin, end - begin), function_, points_);
    if (body) return Replace(begin, WithGoSwitches(*body, function_, name, stalls_));
    problem_ =
        std::string(name) +
        " calls a function that has no code for WebAssembly; use a version of its package in "
        "pure Go";
    understood_ = false;
  }

  const PassSwitches& switches_;
  std::string& problem_;
  std::vector<std::string_view> names_;
  std::uint64_t enter_kernel_ = 0;
  std::uint64_t layout_ = 0;
  GoPoints points_{};
  GoSwitches stalls_{};
  std::map<std::string, std::uint64_t> access_points_;
};

}  // namespace

std::optional<std::string> FinishGoModule(std::string_view module, const PassSwitches& switches,
                                          std::string& problem) {
  return GoModule(module, switches, problem).Run();
}

}  // namespace backtab
