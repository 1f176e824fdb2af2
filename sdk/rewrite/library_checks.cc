#include "library_checks.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "memory_access.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

// These save whole stacks, or clear pages, whatever is poisoned in them.
bool MayTouchPoison(const Origin& origin) {
  const auto has = [&](const char* part) { return origin.file.find(part) != std::string::npos; };
  return origin.is_of_sanitizer() ||
         (has("/libc.a(") &&
          (has("(process.continuation.") || has("(context.switch.") || has("(malloc.")));
}

// The kernel and the sanitizer call these, too, so hooks in their other callers check them.
bool IsCheckedByCaller(const Origin& origin) {
  constexpr std::string_view kNames[] = {"memchr",  "memcmp", "memcpy",
                                         "memmove", "memset", "strlen"};
  return std::ranges::count(kNames, origin.symbol) > 0;
}

bool GetsAddressChecks(const Origin& origin) {
  // These read variadic arguments that the caller may have left out.
  constexpr std::string_view kVariadic[] = {"clone",  "fcntl", "ioctl",  "open",
                                            "openat", "prctl", "ptrace", "syscall"};
  return (origin.file.find("/libc.a(") != std::string::npos ||
          origin.file.find("/libc++.a(") != std::string::npos) &&
         !MayTouchPoison(origin) && !IsCheckedByCaller(origin) &&
         std::ranges::count(kVariadic, origin.symbol) == 0;
}

bool ChecksOneWord(const Origin& origin) {
  const std::string_view stem = origin.symbol.substr(0, origin.symbol.size() - 1);
  return (stem == "__asan_load" || stem == "__asan_store") && !origin.symbol.ends_with('N') &&
         origin.is_of_sanitizer();
}

class LibraryChecker : ModuleEditor {
 public:
  LibraryChecker(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module),
        functions_(symbols.functions()),
        shadow_(SegmentInMap(symbols.link_map(), "__asan_shadow_memory_dynamic_address").address),
        check_(symbols.FindFunction("__asan_library_access").value_or(0)) {
    for (const auto& [index, origin] : functions_) {
      if (origin.is_of_sanitizer() && origin.symbol.starts_with("__asan_"))
        hooks_.emplace(origin.symbol, index);
    }
  }

  std::optional<std::string> Run() {
    if (!Open() || !ReadFunctions()) return std::nullopt;
    return Write();
  }

 private:
  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = position_;
    if (!functions_.contains(function_)) return Skip(end - begin);
    origin_ = functions_.at(function_);
    is_checked_ = check_ != 0 && GetsAddressChecks(origin_);
    const std::uint64_t groups = Number();
    const std::size_t after_count = std::exchange(position_, begin);
    first_local_ = SignatureOf(function_).parameters.size() + ReadLocals();
    const std::size_t after_locals = position_;
    locals_.clear();
    ReadInstructions(end);
    if (locals_.empty()) return;
    std::string declaration;
    AppendNumber(declaration, groups + locals_.size());
    declaration.append(module_, after_count, after_locals - after_count);
    for (const auto& [operand, type] : locals_) declaration += {1, type};
    Splice(begin, after_locals, declaration);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode == kCall || opcode == kReturnCall)
      return ReadCall(place, opcode == kReturnCall, Number());
    Operands(opcode);
    if (!is_checked_ || !understood_) return;
    if (const auto access = MemoryAccessAt(module_, place)) CheckAccess(place, *access);
  }

  void ReadCall(std::size_t place, bool is_tail, std::uint64_t callee) {
    if (!functions_.contains(callee)) return;
    const Origin& target = functions_.at(callee);
    if (ChecksOneWord(target) && !is_tail) return GuardCheck(place);
    if (IsCheckedByCaller(target) && MayTouchPoison(origin_)) return;
    const auto before = hooks_.find("__asan_before_" + std::string(target.symbol));
    const auto after = hooks_.find("__asan_after_" + std::string(target.symbol));
    if (origin_.is_of_kernel() || (before == hooks_.end() && after == hooks_.end())) return;
    // A program may have a function of its own with that name.
    if (!target.is_of_kernel() && target.file.find("/libc.a(") == std::string::npos &&
        !target.symbol.starts_with('_')) {
      return;
    }
    const std::string operands = SignatureOf(callee).parameters;
    std::string code = Save(operands);
    // Stack traces show the line of the call for its hooks, too.
    std::vector<CodeOrigin> origins;
    const auto call = [&](std::uint64_t function) {
      origins.push_back(
          {static_cast<std::uint32_t>(code.size()), static_cast<std::uint32_t>(place)});
      AppendInstruction(code, kCall, function);
    };
    if (before != hooks_.end()) {
      code += Load(SignatureOf(before->second).parameters);
      call(before->second);
    }
    code += Load(operands);
    call(callee);
    if (after != hooks_.end()) {
      const std::uint64_t result = LocalFor(operands.size(), kI32);
      AppendInstruction(code, kLocalTee, result);
      code += Load(SignatureOf(after->second).parameters.substr(1));
      call(after->second);
      AppendInstruction(code, kLocalGet, result);
    }
    if (is_tail) AppendBytes(code, {kReturn});
    Splice(place, position_, code, std::move(origins));
  }

  void CheckAccess(std::size_t place, const MemoryAccess& access) {
    std::string code = Save(access.operands);
    if (access.size == 0) {
      if (access.kind == MemoryAccess::kCopy) code += Check(Operand(1), Operand(2), false);
      code += Check(Operand(0), Operand(2), true);
    } else {
      std::string address = Operand(0);
      if (access.offset != 0) {
        AppendConstant(address, static_cast<std::int32_t>(access.offset));
        AppendBytes(address, {kI32Add});
      }
      std::string size;
      AppendConstant(size, access.only_reads() && ScansWords() ? 1 : access.size);
      code += IfPoisoned(address);
      code += Check(address, size, !access.only_reads());
      AppendBytes(code, {kEnd});
    }
    Replace(place, code.append(Load(access.operands)).append(module_, place, position_ - place));
  }

  // These read aligned words, of which only the first byte has to belong to the string.
  bool ScansWords() const {
    constexpr std::string_view kScanners[] = {"__strchrnul", "__stpcpy", "__stpncpy",
                                              "strlcpy",     "memccpy",  "mbsrtowcs"};
    return std::ranges::count(kScanners, origin_.symbol) > 0;
  }

  // Begins a block that runs unless all 8 bytes around the address are valid.
  std::string IfPoisoned(std::string address) const {
    AppendBytes(address, {kI32Constant, 3, kI32ShiftRight, kI32Constant, 0});
    AppendAccess(address, kFirstLoadOpcode, kI32, shadow_);
    AppendBytes(address, {kI32Add, kI32Load8, 0, 0, kIf, kNoResult});
    return address;
  }

  // Where the compiler calls its checks, this saves most of those calls.
  void GuardCheck(std::size_t place) {
    std::string code = Save({kI32});
    code += IfPoisoned(Operand(0)) + Operand(0);
    const CodeOrigin origin = {static_cast<std::uint32_t>(code.size()),
                               static_cast<std::uint32_t>(place)};
    Splice(place, position_, code.append(module_, place, position_ - place) + char{kEnd}, {origin});
  }

  std::string Check(const std::string& address, const std::string& size, bool is_write) const {
    std::string code = address + size;
    AppendConstant(code, is_write ? 1 : 0);
    AppendInstruction(code, kCall, check_);
    return code;
  }

  std::string Save(const std::string& types) {
    std::string code;
    for (std::size_t i = types.size(); i-- > 0;)
      AppendInstruction(code, kLocalSet, LocalFor(i, types[i]));
    return code;
  }

  std::string Load(const std::string& types) {
    std::string code;
    for (std::size_t i = 0; i < types.size(); ++i) code += Operand(i, types[i]);
    return code;
  }

  std::string Operand(std::size_t operand, char type = kI32) {
    std::string code;
    AppendInstruction(code, kLocalGet, LocalFor(operand, type));
    return code;
  }

  std::uint64_t LocalFor(std::size_t operand, char type) {
    const std::pair local(operand, type);
    if (std::ranges::count(locals_, local) == 0) locals_.push_back(local);
    return first_local_ +
           static_cast<std::size_t>(std::ranges::find(locals_, local) - locals_.begin());
  }

  const std::map<std::uint64_t, Origin>& functions_;
  // 0 without AddressSanitizer.
  const std::size_t shadow_;  // the address of the variable with the shadow's address
  const std::uint64_t check_;
  std::map<std::string, std::uint64_t> hooks_;

  // Of the present function.
  Origin origin_;
  bool is_checked_ = false;
  std::uint64_t first_local_ = 0;
  std::vector<std::pair<std::size_t, char>> locals_;
};

}  // namespace

std::optional<std::string> WithLibraryChecks(std::string_view module, const Symbols& symbols) {
  return LibraryChecker(module, symbols).Run();
}

}  // namespace backtab
