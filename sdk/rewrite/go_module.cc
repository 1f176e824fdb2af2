#include "go_module.h"

#include <algorithm>

#include "branch_hints.h"
#include "go_code.h"
#include "module_editor.h"
#include "module_writer.h"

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
    if (!problem_.empty() || !ReadFunctions()) {
      if (problem_.empty()) problem_ = "the output of Go's linker is damaged; build it again";
      return std::nullopt;
    }
    const std::string module = Write();
    return WithBranchHints(module, {std::nullopt, points_.budget}).value_or(module);
  }

 private:
  // These are also in gate.s and trap.go.
  static constexpr std::uint8_t kKernelSlot = 1;
  enum Trap : std::uint8_t { kAtEntry, kInLoop };

  static constexpr std::uint8_t kWord = 8;
  static constexpr std::uint8_t kI64Or = 0x84;
  static constexpr std::uint8_t kI64ShiftLeft = 0x86;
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
    AddExport("backtab:layout", kFunctionExport, Add("layout", {"", {kI32}}, code));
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
    AppendBytes(code, {kGlobalGet, kGoStackPointer, kI32Constant, kWord, kI32Subtract});
    AppendBytes(code, {kGlobalSet, kGoStackPointer, kGlobalGet, kGoStackPointer, kLocalGet, local});
    AppendAccess(code, kFirstStoreOpcode, kI64, 0);
  }

  void AddPoints() {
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

  // Other threads and processes use the globals during the call.
  std::string KernelCall() {
    constexpr std::uint8_t kArguments = 7;
    std::string code = {0, kGlobalGet, kGoroutine, kGlobalGet, kGoStackPointer, kLocalTee, 0};
    for (std::size_t i = 1; i <= kArguments; ++i) {
      AppendBytes(code, {kLocalGet, 0});
      AppendAccess(code, kFirstLoadOpcode, kI32, i * kWord);
    }
    // The kernel is told of no stack, because Go's are part of the heap.
    AppendBytes(code, {kI32Constant, 0, kI32Constant, kKernelSlot});
    AppendInstruction(code, kCallIndirect, AddType({std::string(kArguments + 1, kI32), {kI64}}));
    AppendNumber(code, 0);
    AppendAccess(code, kFirstStoreOpcode, kI64, std::size_t{kArguments + 1} * kWord);
    AppendBytes(code, {kGlobalSet, kGoroutine, kLocalGet, 0, kI32Constant, kWord, kI32Add});
    AppendBytes(code, {kGlobalSet, kGoStackPointer, kI32Constant, 0, kEnd});
    return code;
  }

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = std::exchange(position_, end);
    if (function_ == enter_kernel_) return Replace(begin, KernelCall());
    const std::string_view name = function_ < names_.size() ? names_[function_] : "";
    const bool has_points = !name.starts_with("runtime.") &&
                            !name.starts_with("internal_runtime_") &&
                            switches_.loops != PreemptedLoops::kNone;
    std::optional<std::string> body =
        RewriteGoFunction(module_.substr(begin, end - begin), function_, names_.size(),
                          has_points ? &points_ : nullptr);
    if (body) return Replace(begin, std::move(*body));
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
  GoPoints points_{};
};

}  // namespace

std::optional<std::string> FinishGoModule(std::string_view module, const PassSwitches& switches,
                                          std::string& problem) {
  return GoModule(module, switches, problem).Run();
}

}  // namespace backtab
