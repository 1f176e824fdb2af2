// What the compiler driver may read: linked modules, objects and archives. No input makes it crash,
// and the passes turn a module that passes CheckModule into another that is well formed.
//
// An input is one byte of options, followed by the file. wasm-seeds.ts makes the first inputs.
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "sdk/driver/archives.h"
#include "sdk/driver/component.h"
#include "sdk/driver/earlier_objects.h"
#include "sdk/driver/object_file.h"
#include "sdk/driver/placement.h"
#include "sdk/rewrite/module_check.h"
#include "sdk/rewrite/module_reader.h"
#include "sdk/rewrite/module_writer.h"
#include "sdk/rewrite/passes.h"

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t limit);

namespace backtab {
namespace {

enum Option : std::uint8_t {
  kCasts = 1,
  kRecursionFrames = 2,
  kAllLoops = 4,
  kThreads = 8,
  kProcesses = 16,
  kOnlyLibrary = 32,  // so that the exceptions are removed
  kPlainExit = 64,
};

void Require(bool condition, std::string_view what) {
  if (condition) return;
  std::fprintf(stderr, "%.*s\n", static_cast<int>(what.size()), what.data());
  std::abort();
}

// Finds the parts of a module that have their size in front, and the names in it.
class Layout : ModuleReader {
 public:
  struct Part {
    std::size_t place;  // of its size
    std::size_t begin;
    std::size_t end;
  };

  explicit Layout(std::string_view module) : ModuleReader(module) { ReadModule(); }

  const std::vector<Part>& sections() const { return sections_; }
  const std::vector<Part>& functions() const { return functions_; }
  const Part& code() const { return code_; }

  // The map that wasm-ld would have written.
  std::string LinkMap(std::uint8_t options) const {
    std::ostringstream map;
    map << std::hex;
    for (const auto& [index, name] : global_names_) map << index << " 0 0   " << name << '\n';
    map << "- 0 0 CODE\n";
    std::uint64_t index = function_ - functions_.size();
    for (const Part& function : functions_) {
      const std::string_view symbol = SymbolOf(index++);
      const bool is_library = symbol.starts_with('_') || (options & kOnlyLibrary) != 0;
      map << "- " << function.place - code_.begin << " 0   "
          << (is_library ? "/lib/libc.a(a.o)" : "main.o") << ":(" << symbol << ")\n";
    }
    map << "- 0 0 DATA\n400 0 8 .tdata\n";
    if ((options & kThreads) != 0) map << "- 0 0   /lib/libc.a(t.o):(t)\n- 0 0   pthread_create\n";
    if ((options & kProcesses) != 0) map << "- 0 0   /lib/gate/libkernel.a(g.o):(g)\n";
    if ((options & kPlainExit) != 0) map << "- 0 0   /lib/plain_exit.o:(e)\n";
    return map.str();
  }

 private:
  std::string_view SymbolOf(std::uint64_t function) const {
    const auto name = function_names_.find(function);
    if (name == function_names_.end()) return "unnamed";
    // The driver writes the bodies of these. Their types are the C library's, and not its input.
    if (name->second != "__unwind_stack" && name->second != "__rewind_stack") return name->second;
    const std::uint64_t index = function - (function_ - functions_.size());
    const bool is_known = index < types_.size() && types_[index] < parameters_.size();
    return is_known && parameters_[types_[index]] == 2 ? name->second : "unnamed";
  }

  void ReadSection(const Section& section) override {
    sections_.push_back({section.start + 1, section.begin, section.end});
    if (section.id == kTypes) {
      parameters_ = ReadTypes();
    } else if (section.id == kFunctions) {
      List([this] { types_.push_back(Number()); });
    } else if (section.id == kImports) {
      ReadImports();
      // Objects import a memory and globals too.
      understood_ = true;
    } else if (section.id == kCode && functions_.empty()) {
      code_ = sections_.back();
      ReadCode();
    } else if (section.id == kCustom && Text() == "name") {
      ReadNames(section.end);
    }
  }

  void ReadFunction(std::size_t place, std::size_t end) override {
    if (end <= code_.end) functions_.push_back({place, position_, end});
    position_ = end;
  }

  void ReadNames(std::size_t end) {
    constexpr std::uint8_t kGlobalNames = 7;
    while (understood_ && position_ < end) {
      const std::uint8_t id = Byte();
      if (id != kFunctionNames && id != kGlobalNames) {
        Text();
        continue;
      }
      Number();
      List([&] {
        const std::uint64_t index = Number();
        (id == kFunctionNames ? function_names_ : global_names_)[index] = Text();
      });
    }
  }

  std::vector<Part> sections_;
  std::vector<Part> functions_;
  Part code_ = {};
  std::vector<std::uint64_t> parameters_;  // how many, by type
  std::vector<std::uint64_t> types_;       // of the functions with code
  std::map<std::uint64_t, std::string_view> function_names_;
  std::map<std::uint64_t, std::string_view> global_names_;
};

std::string_view ContentsOf(std::string_view module, const Layout::Part& part) {
  return module.substr(part.begin, part.end - part.begin);
}

// Returns the bytes of `outer` with other contents in `part`.
std::string Replaced(std::string_view module, const Layout::Part& outer, const Layout::Part& part,
                     std::string_view contents) {
  std::string result(module.substr(outer.begin, part.place - outer.begin));
  AppendText(result, contents);
  return result.append(module.substr(part.end, outer.end - part.end));
}

std::string Mutated(std::string_view bytes) {
  constexpr std::size_t kGrowth = 32;
  std::string result(bytes);
  result.resize(bytes.size() + kGrowth);
  auto* const data = reinterpret_cast<std::uint8_t*>(result.data());
  result.resize(LLVMFuzzerMutate(data, bytes.size(), result.size()));
  return result;
}

// Mostly changes one function or section and corrects the sizes, since with a wrong size the passes
// would never see the change.
std::string MutatedInput(std::string_view input, unsigned seed) {
  const std::string_view module = input.substr(input.empty() ? 0 : 1);
  const Layout layout(module);
  const unsigned way = seed % 8;
  const unsigned choice = seed / 8;
  if (way == 0 || layout.sections().empty()) return Mutated(input);
  if (way == 1) return std::string(1, static_cast<char>(choice)).append(module);
  const Layout::Part whole = {0, 0, module.size()};
  if (way < 4 || layout.functions().empty()) {
    const Layout::Part& section = layout.sections()[choice % layout.sections().size()];
    return input[0] + Replaced(module, whole, section, Mutated(ContentsOf(module, section)));
  }
  const Layout::Part& function = layout.functions()[choice % layout.functions().size()];
  const std::string code =
      Replaced(module, layout.code(), function, Mutated(ContentsOf(module, function)));
  return input[0] + Replaced(module, whole, layout.code(), code);
}

void FuzzLinkedModule(std::string_view module, std::uint8_t options) {
  ImportsOf(module);
  if (const std::optional<std::string> interface = InterfaceOf(module)) {
    std::string component("\0asm\x0d\0\1\0\1", 9);
    AppendText(component, *interface);
    Require(WithModule(component, module).has_value(), "the module did not fit its component");
  }
  const std::string link_map = Layout(module).LinkMap(options);
  if (!CheckModule(module).empty()) return;
  PassOptions passes = {.libraries = {"/lib/"}, .switches = {}};
  passes.switches.function_casts = (options & kCasts) != 0;
  passes.switches.recursion_frames = (options & kRecursionFrames) != 0;
  if ((options & kAllLoops) != 0) passes.switches.loops = PreemptedLoops::kAll;
  std::string problem;
  const std::optional<std::string> result =
      RunPasses(std::string(module), link_map, passes, problem);
  Require(result.has_value() == problem.empty(), "the passes failed without a message");
  if (!result) return;
  // The passes rely on how the runtime declares things, and an input may declare them otherwise.
  const std::set<std::string_view> expected = {
      "type mismatch", "immutable global", "unknown memory", "unknown table", "number too large"};
  for (const ModuleFault& fault : CheckModule(*result)) {
    Require(expected.contains(fault.reason), "after the passes: " + std::string(fault.reason));
  }
}

void FuzzObject(std::string_view bytes) {
  const std::optional<ObjectFile> object = ReadObject(bytes);
  if (!object) return;
  const std::optional<ObjectFile> rewritten = ReadObject(WithSymbols(bytes, object->symbols));
  Require(rewritten && rewritten->symbols.size() == object->symbols.size(),
          "a rewritten object lost symbols");
  const std::optional<ObjectFile> shared = ReadObject(AsSharedObject(std::string(bytes), {"a"}));
  Require(shared && shared->needed == std::vector<std::string>{"a"},
          "a shared object lost its mark");
}

void Fuzz(std::string_view input) {
  if (input.empty()) return;
  const std::string_view file = input.substr(1);
  FuzzLinkedModule(file, static_cast<std::uint8_t>(input[0]));
  const ReadFunction read = [file](const std::string& /*path*/) { return std::string(file); };
  ForEachMember("input", read, FuzzObject);
  FindEarlierObject({"input"}, read);
}

}  // namespace
}  // namespace backtab

extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size,
                                               std::size_t limit, unsigned seed) {
  const std::string input = backtab::MutatedInput({reinterpret_cast<char*>(data), size}, seed);
  return input.size() > limit ? size : input.copy(reinterpret_cast<char*>(data), limit);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  backtab::Fuzz({reinterpret_cast<const char*>(data), size});
  return 0;
}
