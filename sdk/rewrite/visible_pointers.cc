#include "visible_pointers.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "code_writer.h"
#include "function_code.h"
#include "liveness.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

constexpr std::size_t kStackAlignment = 16;
constexpr std::size_t kMostPushed = 16;

// The types that may contain a pointer, the widest first. Some runtimes box pointers in NaNs.
constexpr char kPointerTypes[] = {kV128, kI64, kF64, kI32};

std::size_t StoredSize(char type) { return type == kI32 ? 4 : type == kV128 ? 16 : 8; }

std::int32_t PushedSize(std::string_view types) {
  std::size_t size = kStackAlignment - 1;
  for (const char type : types) size += StoredSize(type);
  return static_cast<std::int32_t>(size / kStackAlignment * kStackAlignment);
}

// Stores locals one after the other, from the address in the local `base` on.
void AppendStores(std::string& code, std::uint64_t base, const std::vector<std::uint32_t>& locals,
                  std::string_view types) {
  constexpr std::uint8_t kI32Store = 0x36, kI64Store = 0x37, kF64Store = 0x39, kV128Store = 0x0b;
  std::size_t offset = 0;
  for (const std::uint32_t local : locals) {
    const char type = types[local];
    AppendInstruction(code, kLocalGet, base);
    AppendInstruction(code, kLocalGet, local);
    if (type == kV128) AppendBytes(code, {kVectorPrefix, kV128Store});
    if (type == kI32) AppendBytes(code, {kI32Store});
    if (type == kI64) AppendBytes(code, {kI64Store});
    if (type == kF64) AppendBytes(code, {kF64Store});
    AppendBytes(code, {2});  // the alignment
    AppendNumber(code, offset);
    offset += StoredSize(type);
  }
}

// Finds the functions that make no calls, and those that ask for their registers.
class CallScanner : ModuleEditor {
 public:
  CallScanner(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module),
        setjmp_(symbols.FindFunction("__wasm_setjmp")),
        getcontext_(symbols.FindFunction("getcontext")) {}

  bool Run() { return Open() && ReadFunctions(); }

  std::set<std::uint64_t> callers;
  std::set<std::uint64_t> savers;

 private:
  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    if (opcode >= kCall && opcode <= kReturnCallIndirect) callers.insert(function_);
    if (opcode != kCall) return Operands(opcode);
    const std::uint64_t callee = Number();
    if (callee == setjmp_ || callee == getcontext_) savers.insert(function_);
  }

  const std::optional<std::uint64_t> setjmp_;
  const std::optional<std::uint64_t> getcontext_;
};

// The functions that push values. Each is added when it is first needed.
class PushHelpers : public ModuleEditor {
 public:
  std::uint64_t Push(const std::string& types, bool is_checked) {
    const auto [helper, is_new] = helpers_.insert({{types, is_checked && move_stack_}, 0});
    if (!is_new) return helper->second;
    std::string body = {1, 1, kI32};
    AppendMovedPointer(body, -PushedSize(types));
    AppendInstruction(body, kLocalTee, types.size());
    if (is_checked && move_stack_) {
      AppendInstruction(body, kCall, *move_stack_);
    } else {
      AppendInstruction(body, kGlobalSet, stack_pointer_);
    }
    std::vector<std::uint32_t> parameters(types.size());
    for (std::uint32_t i = 0; i < parameters.size(); ++i) parameters[i] = i;
    AppendStores(body, types.size(), parameters, types);
    AppendBytes(body, {kEnd});
    return helper->second = AddFunction("push", {types, {}}, body);
  }

  void AppendMovedPointer(std::string& code, std::int32_t distance) const {
    AppendInstruction(code, kGlobalGet, stack_pointer_);
    AppendConstant(code, distance);
    AppendBytes(code, {kI32Add});
  }

  std::uint64_t stack_pointer() const { return stack_pointer_; }

 protected:
  PushHelpers(std::string_view module, const Symbols& symbols, std::uint64_t stack_pointer)
      : ModuleEditor(module),
        stack_pointer_(stack_pointer),
        move_stack_(symbols.FindFunction("__kernel_move_stack")) {}

 private:
  const std::uint64_t stack_pointer_;
  const std::optional<std::uint64_t> move_stack_;
  std::map<std::pair<std::string, bool>, std::uint64_t> helpers_;
};

class PushingWriter : CodeWriter {
 public:
  PushingWriter(const FunctionCode& code, bool has_origins, bool is_checked, PushHelpers& helpers)
      : CodeWriter(code, has_origins, helpers), is_checked_(is_checked), helpers_(helpers) {}

  // The body is empty if no value lives across a call.
  std::pair<std::string, std::vector<CodeOrigin>> Run(bool saves_registers) {
    FindKept();
    if (kept_.empty()) return {};
    if (saves_registers) {
      for (const auto& [call, locals] : kept_) {
        upper_size_ = std::max(upper_size_, PushedSize(TypesOf(locals)));
      }
    }
    WriteLocals(code_.locals + (saves_registers ? std::string{kI32} : ""));
    if (saves_registers) BeginUpperArea();
    for (const Instruction& instruction : code_.instructions) Write(instruction);
    return {std::move(out_), std::move(origins_)};
  }

 private:
  using Locals = std::vector<std::uint32_t>;

  void FindKept() {
    const std::vector<LocalSet> live = LiveLocals(code_);
    const Instruction* call = nullptr;
    for (const Instruction& instruction : code_.instructions) {
      if (instruction.opcode == kCall || instruction.opcode == kCallIndirect) call = &instruction;
      if (instruction.opcode != kResumePoint) continue;
      const Locals all = live[instruction.operand].Elements();
      for (const char type : kPointerTypes) {
        for (const std::uint32_t local : all) {
          if (code_.locals[local] == type) kept_[call].push_back(local);
        }
      }
    }
  }

  std::string TypesOf(const Locals& locals) const {
    std::string types;
    for (const std::uint32_t local : locals) types += code_.locals[local];
    return types;
  }

  void Write(const Instruction& instruction) {
    NoteOrigin(instruction.origin);
    const std::uint8_t opcode = instruction.opcode;
    const bool is_last = opcode == kEnd && instruction.operand == 0;
    if (upper_size_ > 0 && is_last) End();
    if (upper_size_ > 0 &&
        (is_last || opcode == kReturn || opcode == kReturnCall || opcode == kReturnCallIndirect)) {
      Move(upper_size_);
    }
    const auto kept = kept_.find(&instruction);
    if (kept == kept_.end()) return Copy(instruction);
    if (upper_size_ > 0) AppendStores(out_, code_.locals.size(), kept->second, code_.locals);
    const std::int32_t size = Push(kept->second);
    NoteOrigin(instruction.origin);
    Copy(instruction);
    // After an exception, the handler sets the stack pointer.
    Move(size);
  }

  // Returns how far the stack pointer has moved.
  std::int32_t Push(const Locals& locals) {
    std::int32_t size = 0;
    std::string types;
    for (const std::uint32_t& local : locals) {
      AppendInstruction(out_, kLocalGet, local);
      types += code_.locals[local];
      if (types.size() < kMostPushed && &local != &locals.back()) continue;
      AppendInstruction(out_, kCall, helpers_.Push(types, is_checked_));
      size += PushedSize(std::exchange(types, {}));
    }
    return size;
  }

  void BeginUpperArea() {
    Move(-upper_size_);
    AppendInstruction(out_, kGlobalGet, helpers_.stack_pointer());
    AppendInstruction(out_, kLocalSet, code_.locals.size());
    levels_[0] = Begin(kBlock, code_.labels[0].signature);
  }

  void Move(std::int32_t distance) {
    helpers_.AppendMovedPointer(out_, distance);
    AppendInstruction(out_, kGlobalSet, helpers_.stack_pointer());
  }

  const bool is_checked_;
  PushHelpers& helpers_;
  std::map<const Instruction*, Locals> kept_;  // by call
  std::int32_t upper_size_ = 0;
};

class PointerSpiller : PushHelpers {
 public:
  PointerSpiller(std::string_view module, const Symbols& symbols, std::uint64_t stack_pointer,
                 const std::set<std::uint64_t>& checked)
      : PushHelpers(module, symbols, stack_pointer),
        symbols_(symbols),
        checked_(checked),
        scanner_(module, symbols),
        context_{module, types(), function_types(), {}, calls_, false, true} {}

  std::optional<std::string> Run(const std::vector<std::string>& libraries) {
    if (!scanner_.Run() || !Open()) return std::nullopt;
    for (const Global& global : globals()) context_.globals += module_[global.mutability - 1];
    // Here the role says that a call may lead to a collection.
    calls_.functions.resize(function_types().size(), UnwindRole::kUnwinds);
    calls_.types.resize(types().size(), UnwindRole::kUnwinds);
    for (const auto& [function, origin] : symbols_.functions()) {
      const bool is_library = std::ranges::any_of(
          libraries, [&origin](const std::string& path) { return origin.file.starts_with(path); });
      const bool is_leaf = is_library && !scanner_.callers.contains(function);
      if (is_leaf ? origin.symbol != "__wasm_setjmp" : origin.symbol == "__kernel_move_stack") {
        calls_.functions[function] = UnwindRole::kNone;
      }
    }
    if (!ReadFunctions()) return std::nullopt;
    return Write();
  }

 private:
  // The kernel has the program's pointers in memory, or leaves them to the gate. The base of a
  // stack moves the stack pointer itself, and must have no frame.
  bool IsLeftAlone() const {
    if (calls_.functions[function_] == UnwindRole::kNone) return true;
    const auto origin = symbols_.functions().find(function_);
    if (origin == symbols_.functions().end()) return false;
    const auto is_in = [&origin](std::string_view part) {
      return origin->second.file.find(part) != std::string_view::npos;
    };
    return (is_in("/libkernel.a(") && !is_in("(gate.forward.o)")) ||
           is_in("/libc.a(process.continuation.o)");
  }

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = std::exchange(position_, end);
    if (IsLeftAlone()) return;
    const FunctionCode code = ReadFunctionCode(context_, function_, begin, end);
    if (!code.is_resumable) {
      understood_ = false;
      return;
    }
    auto [body, origins] = PushingWriter(code, keeps_offsets(), checked_.contains(function_), *this)
                               .Run(scanner_.savers.contains(function_));
    if (!body.empty()) Splice(begin, end, std::move(body), std::move(origins));
  }

  const Symbols& symbols_;
  const std::set<std::uint64_t>& checked_;
  CallScanner scanner_;
  UnwindingCalls calls_;
  CodeContext context_;
};

}  // namespace

std::optional<std::string> WithVisiblePointers(std::string_view module, const Symbols& symbols,
                                               const std::vector<std::string>& libraries,
                                               const std::set<std::uint64_t>& checked) {
  const std::optional<std::uint64_t> stack_pointer = symbols.FindGlobal("__stack_pointer");
  if (!stack_pointer) return std::nullopt;
  return PointerSpiller(module, symbols, *stack_pointer, checked).Run(libraries);
}

}  // namespace backtab
