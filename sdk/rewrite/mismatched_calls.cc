#include "mismatched_calls.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "call_adapters.h"
#include "call_records.h"
#include "link_map.h"
#include "module_editor.h"
#include "module_writer.h"
#include "text.h"

namespace backtab {
namespace {

// The file that the map names for what the linker has made itself.
constexpr std::string_view kLinkerFile = "<internal>";
constexpr std::string_view kMismatchWarning = "function signature mismatch: ";
// A partial link leaves its stubs in the object, under such names.
constexpr std::string_view kStubInObject = "signature_mismatch:";

bool IsFormOfMain(std::string_view name) {
  return name == "main" || name == "__main_argc_argv" || name == "__main_void";
}

// The name that the front end gave a function, before LLVM renamed or copied it.
std::string_view NameInSource(std::string_view symbol) {
  if (symbol.starts_with(kStubInObject)) return symbol.substr(kStubInObject.size());
  return symbol == "__original_main" ? "main" : TakeUntil(symbol, '.');
}

class MismatchedCallWriter : ModuleEditor {
 public:
  MismatchedCallWriter(std::string_view module, const Symbols& symbols,
                       const std::vector<std::string>& libraries)
      : ModuleEditor(module), symbols_(symbols), libraries_(libraries), records_(module) {}

  std::optional<std::string> Run(std::string& note, std::string& problem) {
    if (!Open()) return std::nullopt;
    AdaptStubs(problem);
    AdaptThunks(note);
    AdaptUnits();
    if (targets_.empty() && targets_in_.empty()) return std::nullopt;
    for (const TableEntry& entry : ReadTableEntries()) {
      position_ = entry.begin;
      ReadReference(targets_);
    }
    if (!understood_ || !ReadFunctions()) return std::nullopt;
    return Write();
  }

 private:
  using Targets = std::map<std::uint64_t, std::uint64_t>;  // by the function that was called

  Origin OriginOf(std::uint64_t function) const {
    const auto found = symbols_.functions().find(function);
    return found == symbols_.functions().end() ? Origin() : found->second;
  }

  std::uint64_t BehindStub(std::uint64_t function) const {
    const auto found = stubs_.find(function);
    return found == stubs_.end() ? function : found->second;
  }

  // `name` is the caller's, which may be an alias.
  Convention ConventionOf(std::uint64_t callee, std::string_view name) const {
    const Origin origin = OriginOf(callee);
    const Convention own = records_.ConventionOf(origin, libraries_);
    if (own != Convention::kUnknown || name == origin.symbol) return own;
    return records_.ConventionOf({origin.file, name}, libraries_);
  }

  // A call with the type of `called`, and with fixed arguments on both sides.
  AdaptedCall CallOf(std::uint64_t called, std::uint64_t callee) {
    return {SignatureOf(called), false, {}, callee, SignatureOf(callee), false};
  }

  // Returns the function that the call has to go to.
  std::optional<std::uint64_t> Adapt(const AdaptedCall& adapted, std::string_view name) {
    if (adapted.call == adapted.definition &&
        adapted.is_variadic_call == adapted.is_variadic_definition) {
      return adapted.callee;
    }
    const std::optional<std::string> body =
        BodyOfCallAdapter(adapted, symbols_.FindGlobal("__stack_pointer").value_or(0));
    if (!body) return std::nullopt;
    return AddFunction("adapt:" + std::string(name), adapted.call, *body);
  }

  void AdaptStubs(std::string& problem) {
    if (!Seek(kExports)) return;
    List([&] {
      const std::string_view name = Text();
      const bool is_function = Byte() == 0;
      const std::uint64_t index = Number();
      if (is_function && index < function_types().size()) exported_[name] = index;
    });
    for (const auto& [stub, origin] : symbols_.functions()) {
      const bool is_in_object = origin.symbol.starts_with(kStubInObject);
      const std::string_view name = origin.symbol.substr(is_in_object ? kStubInObject.size() : 0);
      const auto callee = exported_.find(name);
      if (callee == exported_.end() || callee->second == stub ||
          origin.file != (is_in_object ? OriginOf(callee->second).file : kLinkerFile)) {
        continue;
      }
      stubs_[stub] = callee->second;
      const AdaptedCall adapted = CallOf(stub, callee->second);
      // A build's check for a function calls it as `char f()`, and only has to link.
      if (DiffersInVectors(adapted) && adapted.call != Signature{{}, {kI32}} &&
          !BodyOfCallAdapter(adapted, 0)) {
        problem = std::string(name) +
                  " passes vectors between files with and without SIMD; recompile the files of "
                  "earlier releases, or compile all files with -mno-simd128";
      }
      // It may be variadic, and would take an argument for the address of the others. A recorded
      // call has been checked for that.
      const std::string& parameters = adapted.definition.parameters;
      if (parameters.size() > 1 && adapted.call.parameters.size() > parameters.size() &&
          parameters.back() == kI32 && !records_.HasCallOf(name) && !IsFormOfMain(name) &&
          ConventionOf(adapted.callee, name) != Convention::kFixed) {
        continue;
      }
      if (const auto target = Adapt(adapted, name)) targets_[stub] = *target;
    }
  }

  // Reads a thunk's body. With -fPIC, a global has the pointer or a part of it.
  std::uint64_t ReadPointerOfThunk() {
    ReadLocals();
    std::uint64_t pointer = 0;
    for (std::uint8_t opcode = Byte(); understood_ && opcode != kEnd; opcode = Byte()) {
      if (opcode == kI32Constant) {
        pointer += Number();
      } else if (opcode != kGlobalGet) {
        Operands(opcode);
      } else if (const std::uint64_t global = Number(); global < globals().size()) {
        const std::size_t next = std::exchange(position_, globals()[global].mutability + 2);
        pointer += Number();
        position_ = next;
      }
    }
    return pointer;
  }

  void AdaptThunks(std::string& note) {
    const std::vector<TableEntry> table = ReadTableEntries();
    if (table.empty() || !Seek(kElements)) return;
    Numbers(3);  // The linker writes one segment: the count, its flags and i32.const.
    const std::uint64_t table_base = Number();
    if (!Seek(kCode)) return;
    std::uint64_t function = imports();
    List([&] {
      const std::size_t size = Text().size();
      const std::size_t end = position_;
      if (OriginOf(function).symbol.starts_with(kThunkPrefix)) {
        position_ -= size;
        const std::uint64_t entry = ReadPointerOfThunk() - table_base;
        // The pointer to a stub is null, and so is that to an undefined weak function.
        const auto named =
            exported_.find(NameInSource(OriginOf(function).symbol.substr(kThunkPrefix.size())));
        if (entry < table.size()) {
          AdaptThunk(function, BehindStub(table[entry].function), note);
        } else if (named != exported_.end()) {
          AdaptThunk(function, named->second, note);
        }
        position_ = end;
      }
      ++function;
    });
  }

  void AdaptThunk(std::uint64_t thunk, std::uint64_t callee, std::string& note) {
    std::string_view types = OriginOf(thunk).symbol.substr(kThunkPrefix.size());
    const std::string_view name = TakeUntil(types, '.');
    TakeUntil(types, '.');
    AdaptedCall adapted = CallOf(thunk, callee);
    adapted.is_variadic_definition = ConventionOf(callee, name) == Convention::kVariadic;
    for (std::size_t i = 0; !types.empty(); ++i) {
      if (TakeUntil(types, '.').ends_with("128")) adapted.wide_arguments.insert(i++);
    }
    if (const auto target = Adapt(adapted, name)) {
      targets_[thunk] = *target;
    } else {
      note = "a call of " + std::string(name) +
             " without a prototype will trap, because its arguments have other types than the "
             "parameters; declare the function";
    }
  }

  void AdaptUnits() {
    for (const auto& [function, origin] : symbols_.functions())
      named_[NameInSource(origin.symbol)].push_back(function);
    for (const CallRecords::Unit& unit : records_.units()) {
      Targets targets;
      for (const auto& [name, convention] : unit.calls) {
        for (const std::uint64_t called : named_[name]) {
          if (const auto target = AdaptConvention(called, name, convention))
            targets[called] = *target;
        }
      }
      if (targets.empty()) continue;
      for (const std::uint64_t function : FunctionsOf(unit)) targets_in_[function] = targets;
    }
  }

  std::optional<std::uint64_t> AdaptConvention(std::uint64_t called, std::string_view name,
                                               Convention convention) {
    const std::uint64_t callee = BehindStub(called);
    const Convention defined = ConventionOf(callee, name);
    // Two variadic declarations can still differ in their fixed parameters.
    if (defined == Convention::kUnknown ||
        (defined == convention && (callee == called || defined == Convention::kFixed))) {
      return std::nullopt;
    }
    AdaptedCall adapted = CallOf(called, callee);
    adapted.is_variadic_call = convention == Convention::kVariadic;
    adapted.is_variadic_definition = defined == Convention::kVariadic;
    return Adapt(adapted, name);
  }

  // Other files may have functions of the same names. The unit's is the one with the most of them.
  std::vector<std::uint64_t> FunctionsOf(const CallRecords::Unit& unit) {
    std::map<std::string_view, std::vector<std::uint64_t>> by_file;
    std::string_view best;
    for (const auto* names : {&unit.globals, &unit.locals}) {
      for (const std::string_view name : *names) {
        for (const std::uint64_t function : named_[name]) {
          const std::string_view file = OriginOf(function).file;
          if (file == kLinkerFile) continue;
          by_file[file].push_back(function);
          if (by_file[file].size() > by_file[best].size()) best = file;
        }
      }
    }
    // If the linker has dropped the unit, that is a file which only shares names of local
    // functions.
    const auto is_in_best = [&](std::string_view name) {
      return std::ranges::any_of(
          named_[name], [&](std::uint64_t function) { return OriginOf(function).file == best; });
    };
    const auto has_global_there = [&](const CallRecords::Unit& one) {
      return std::ranges::any_of(one.globals, is_in_best);
    };
    if (!has_global_there(unit) && std::ranges::any_of(records_.units(), has_global_there))
      return {};
    return by_file[best];
  }

  // Reads the index of a function, and replaces it if it has a target.
  void ReadReference(const Targets& targets) {
    const std::size_t place = position_;
    const auto target = targets.find(Number());
    if (target == targets.end()) return;
    std::string index;
    AppendNumber(index, target->second, position_ - place);
    Replace(place, index);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode != kCall && opcode != kReturnCall) return Operands(opcode);
    ReadReference(targets_);
    if (const auto own = targets_in_.find(function_); own != targets_in_.end()) {
      position_ = place + 1;
      ReadReference(own->second);
    }
  }

  const Symbols& symbols_;
  const std::vector<std::string>& libraries_;
  const CallRecords records_;
  std::map<std::string_view, std::vector<std::uint64_t>> named_;
  std::map<std::string_view, std::uint64_t> exported_;
  Targets stubs_;  // the functions that they stand for
  Targets targets_;
  std::map<std::uint64_t, Targets> targets_in_;  // by caller; these override the others
};

// A warning has two lines like ">>> defined as (i32) -> void in FILE", in either order.
bool IsProbeOfLibrary(std::string_view warning, const std::vector<std::string>& libraries) {
  return warning.find("defined as () -> ") != std::string_view::npos &&
         std::ranges::any_of(libraries, [warning](const std::string& library) {
           const std::size_t file = warning.find(" in " + library);
           if (file == std::string_view::npos) return false;
           return !warning.substr(warning.rfind(">>> ", file)).starts_with(">>> defined as ()");
         });
}

}  // namespace

std::set<std::string> MismatchedFunctions(std::string_view messages, std::string_view link_map,
                                          const std::vector<std::string>& libraries) {
  std::set<std::string> names;
  for (std::size_t at = 0; (at = messages.find(kMismatchWarning, at)) != std::string_view::npos;) {
    at += kMismatchWarning.size();
    const std::string_view warning = messages.substr(at, messages.find("\n\n", at) - at);
    const std::string name(warning.substr(0, warning.find('\n')));
    // A name of C++ has been demangled, and includes the types of its parameters.
    if (name.find('(') != std::string::npos) continue;
    if (link_map.find(std::string(kThunkPrefix) + name + ".") != std::string_view::npos)
      names.insert(name);
    if (!IsFormOfMain(name) && IsProbeOfLibrary(warning, libraries)) continue;
    if (link_map.find(std::string(kLinkerFile) + ":(" + name + ")") != std::string_view::npos) {
      names.insert(name);
    }
  }
  for (std::size_t at = 0; (at = link_map.find(kStubInObject, at)) != std::string_view::npos;) {
    at += kStubInObject.size();
    names.emplace(link_map.substr(at, link_map.find_first_of(")\n", at) - at));
  }
  return names;
}

std::string WithoutWarningsAboutMain(std::string messages) {
  for (std::size_t at = 0; (at = messages.find(kMismatchWarning, at)) != std::string::npos;) {
    at += kMismatchWarning.size();
    if (!IsFormOfMain(messages.substr(at, messages.find('\n', at) - at))) continue;
    at = messages.rfind('\n', at) + 1;
    const std::size_t end = messages.find("\n\n", at);
    messages.erase(at, end == std::string::npos ? end : end + 2 - at);
  }
  return messages;
}

std::optional<std::string> WithMismatchedCalls(std::string_view module, const Symbols& symbols,
                                               const std::vector<std::string>& libraries,
                                               std::string& note, std::string& problem) {
  return MismatchedCallWriter(module, symbols, libraries).Run(note, problem);
}

}  // namespace backtab
