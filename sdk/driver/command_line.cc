#include "command_line.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>

#include "gcc_options.h"
#include "option_probes.h"

namespace backtab {
namespace {

template <std::size_t N>
bool Contains(const std::array<std::string_view, N>& list, std::string_view value) {
  return std::find(list.begin(), list.end(), value) != list.end();
}

// clang's options whose value is the next argument.
constexpr std::array<std::string_view, 33> kSeparateValue = {"-I",
                                                             "-D",
                                                             "-U",
                                                             "-L",
                                                             "-x",
                                                             "-include",
                                                             "-imacros",
                                                             "-isystem",
                                                             "-iquote",
                                                             "-idirafter",
                                                             "-isysroot",
                                                             "-iprefix",
                                                             "-iwithprefix",
                                                             "-iwithprefixbefore",
                                                             "-include-pch",
                                                             "-MF",
                                                             "-MT",
                                                             "-MQ",
                                                             "-MJ",
                                                             "-Xclang",
                                                             "-Xassembler",
                                                             "-Xpreprocessor",
                                                             "-mllvm",
                                                             "-T",
                                                             "-u",
                                                             "-e",
                                                             "-F",
                                                             "-framework",
                                                             "-target",
                                                             "-arch",
                                                             "--param",
                                                             "--sysroot",
                                                             "-working-directory"};

// Options after which clang does not link.
constexpr std::array<std::string_view, 21> kNoLink = {
    "-c",           "-S",           "-E",
    "-M",           "-MM",          "-fsyntax-only",
    "--analyze",    "--precompile", "-###",
    "--version",    "--help",       "-dumpmachine",
    "-dumpversion", "-emit-ast",    "--compile",
    "--assemble",   "--preprocess", "-cc1",
    "-cc1as",       "-emit-pch",    "--help-hidden",
};

// Options after which it generates no code either.
constexpr std::array<std::string_view, 7> kNoCode = {"-E",   "-M",   "-MM",   "-fsyntax-only",
                                                     "-###", "-cc1", "-cc1as"};

// Options that choose how native programs are loaded. They change nothing and are dropped.
constexpr std::array<std::string_view, 9> kMeaningless = {
    "-rdynamic",         "-pie",           "-no-pie", "-static-pie", "-symbolic", "-static-libgcc",
    "-static-libstdc++", "-shared-libgcc", "-nopie",
};

// Libraries of native toolchains whose contents are in the C and C++ library or in clang here.
constexpr auto kBuiltInLibraries = std::to_array<std::string_view>(
    {"gcc", "gcc_s", "gcc_eh", "atomic", "stdc++", "supc++", "nsl", "c++abi", "stdc++fs", "c++fs",
     "stdc++exp", "ssp", "ssp_nonshared", "mvec"});

// Linker options about dynamic loading, ELF and the tuning of other linkers, with their value in
// the same argument or without one; the names before '=' count.
constexpr auto kMeaninglessLinkerOptions = std::to_array<std::string_view>({
    "Bsymbolic",
    "Bsymbolic-functions",
    "version-script",
    "dynamic-list",
    "exclude-libs",
    "default-symver",
    "undefined-version",
    "no-undefined-version",
    "compress-debug-sections",
    "start-group",
    "end-group",
    "as-needed",
    "no-as-needed",
    "push-state",
    "pop-state",
    "hash-style",
    "sort-common",
    "warn-common",
    "eh-frame-hdr",
    "enable-new-dtags",
    "disable-new-dtags",
    "E",
    "export-dynamic",
    "rpath",
    "rpath-link",
    "soname",
    "no-undefined",
    "copy-dt-needed-entries",
    "(",
    ")",
    "no-copy-dt-needed-entries",
    "allow-shlib-undefined",
    "no-allow-shlib-undefined",
    "no-add-needed",
    "dynamic-linker",
    "pie",
    "icf",
    "gdb-index",
    "relax",
    "no-relax",
    "sort-section",
    "no-keep-memory",
    "reduce-memory-overheads",
    "hash-size",
    "pack-dyn-relocs",
    "package-metadata",
    "warn-execstack",
    "no-warn-execstack",
    "no-warn-rwx-segments",
    "warn-shared-textrel",
    "warn-once",
    "discard-all",
    "discard-locals",
    "x",
    "X",
});

// Of those, the ones whose value may be the next linker argument.
constexpr std::array<std::string_view, 8> kLinkerSeparateValue = {
    "rpath",        "rpath-link",   "soname",         "version-script",
    "dynamic-list", "exclude-libs", "dynamic-linker", "sort-section"};

// Whether a directory has the build machine's own headers or libraries. Other folders of /usr/lib,
// such as node_modules, may have sources for this target.
bool IsOfBuildMachine(std::string_view directory) {
  std::string path = (std::filesystem::path(directory) / "").lexically_normal().string();
  if (path.starts_with("/usr/include/")) return true;
  if (path.starts_with("/usr/")) path.erase(0, 4);
  if (path == "/lib/" || path == "/lib64/" || path.starts_with("/lib/gcc/")) return true;
  return path.starts_with("/lib/") && path.find("-linux-") < path.find('/', 5);
}

bool HasCppExtension(std::string_view path) {
  constexpr std::array<std::string_view, 9> kExtensions = {"cc",  "cp", "cxx", "cpp", "CPP",
                                                           "c++", "C",  "ii",  "cppm"};
  const std::size_t dot = path.rfind('.');
  return dot != std::string_view::npos && Contains(kExtensions, path.substr(dot + 1));
}

// What clang precompiles when it is given alone.
bool HasHeaderExtension(std::string_view path) {
  constexpr std::array<std::string_view, 6> kExtensions = {"h", "hh", "hpp", "hxx", "h++", "H"};
  const std::size_t dot = path.rfind('.');
  return dot != std::string_view::npos && Contains(kExtensions, path.substr(dot + 1));
}

std::vector<std::string> SplitAtCommas(std::string_view text) {
  std::vector<std::string> parts;
  while (true) {
    const std::size_t comma = text.find(',');
    parts.emplace_back(text.substr(0, comma));
    if (comma == std::string_view::npos) return parts;
    text.remove_prefix(comma + 1);
  }
}

std::string_view WithoutDashes(std::string_view option) {
  option.remove_prefix(std::min(option.find_first_not_of('-'), option.size()));
  return option;
}

class Parser {
 public:
  Parser(Mode mode, const std::vector<std::string>& arguments) : input_(arguments) {
    result_.cpp = mode == Mode::kCpp;
  }

  CommandLine Parse() {
    while (position_ < input_.size()) ParseArgument();
    if (wants_concepts_ && has_cpp_source_) RequireCpp20(result_.arguments);
    // clang does not pass this option on to its compiler, which would apply it to C as well.
    if (has_cpp_source_)
      std::ranges::replace(result_.arguments, std::string("-fcoroutines"), "-Xclang=-fcoroutines");
    if (std::ranges::count(input_, "-Werror") > 0 && !ProbesAnyOption(input_)) {
      TolerateGccOptions(result_.arguments);
    }
    result_.sanitizers = FindSanitizers(result_.arguments);
    if (!result_.sanitizers.refusal.empty()) Refuse(result_.sanitizers.refusal);
    if (result_.action != Action::kRefuse) {
      if (print_target_) {
        result_.action = Action::kPrintTarget;
      } else if (!no_link_ && !question_.empty() &&
                 (question_ == "--version" || !result_.has_input)) {
        result_.action = Action::kAskLinker;
        result_.arguments = {question_};
      } else if (no_link_ || !result_.has_input || only_headers_) {
        result_.action = Action::kCompile;
        if (has_output_) {
          result_.arguments.push_back("-o");
          result_.arguments.push_back(result_.output);
        }
      } else {
        result_.action = partial_ ? Action::kPartialLink : Action::kLink;
      }
    }
    return std::move(result_);
  }

 private:
  void Keep(std::string_view argument) { result_.arguments.emplace_back(argument); }

  void Refuse(std::string refusal) {
    if (result_.action == Action::kRefuse) return;
    result_.action = Action::kRefuse;
    result_.refusal = std::move(refusal);
  }

  // The value of an option that is the next argument; clang complains when there is none.
  std::optional<std::string> TakeValue() {
    if (position_ >= input_.size()) return std::nullopt;
    return input_[position_++];
  }

  void SetOutput(std::string path) {
    result_.output = std::move(path);
    has_output_ = true;
  }

  void ParseArgument() {
    const std::string& argument = input_[position_++];
    if (only_inputs_ || argument.empty() || argument == "-" || argument[0] != '-') {
      result_.has_input = true;
      if (HasCppExtension(argument)) result_.cpp = has_cpp_source_ = true;
      if (!IsHeader(argument)) only_headers_ = false;
      // "--" itself is dropped, since more options follow the inputs of a link.
      Keep(only_inputs_ && argument.starts_with('-') ? "./" + argument : argument);
      return;
    }
    if (argument == "--") {
      only_inputs_ = true;
      return;
    }
    if (ParseOwn(argument) || ParseExceptions(argument) || ParseOutput(argument) ||
        ParseLinker(argument) || ParseDirectory(argument))
      return;
    if (argument == "-shared" || argument == "--shared") return MakeShared();
    ParseMode(argument);
    if (Contains(kMeaningless, argument) || argument.starts_with("-fuse-ld=")) return;
    if (ParseGcc(argument)) return;
    // clang would take it for shared memory. Any program may have threads.
    if (argument == "-pthread" || argument == "-pthreads") return Keep("-D_REENTRANT");
    // With -fopenmp=libgomp, clang would silently ignore the directives.
    if (argument.starts_with("-fopenmp=")) return Keep("-fopenmp=libomp");
    Keep(argument);
    if (Contains(kSeparateValue, argument)) {
      if (const std::optional<std::string> value = TakeValue()) {
        if (argument == "-x") SetLanguage(*value);
        Keep(*value);
      }
    }
  }

  bool ParseGcc(const std::string& argument) {
    if (IsGccTuning(argument)) return true;
    if (const std::optional<std::string> own = ClangSpelling(argument)) {
      Keep(*own);
      return true;
    }
    const bool is_concepts = argument == "-fconcepts" || argument == "-fconcepts-ts";
    if (!is_concepts && !IsForOtherProcessor(argument)) return false;
    // A build that asks has another way, and would take success as permission to use intrinsics.
    // clang refuses most of these options, but not all.
    const Probing probing = ProbesOption(input_, position_ - 1);
    if (probing == Probing::kPerhaps) return false;
    if (probing == Probing::kYes)
      Refuse(argument + " is not supported for WebAssembly; leave it out");
    if (is_concepts) wants_concepts_ = true;
    return true;
  }

  bool ParseDirectory(std::string_view argument) {
    for (const std::string_view option : {"-I", "-L", "-isystem", "-idirafter", "-iquote"}) {
      if (!argument.starts_with(option)) continue;
      const bool separate = argument == option && position_ < input_.size();
      if (!IsOfBuildMachine(separate ? input_[position_] : argument.substr(option.size()))) break;
      if (separate) ++position_;
      return true;
    }
    return false;
  }

  void SetLanguage(std::string_view language) {
    if (language.starts_with("c++")) result_.cpp = has_cpp_source_ = true;
    language_ = language == "none" ? "" : language;
  }

  // Whether clang precompiles this input: its name says so unless -x says what it is.
  bool IsHeader(std::string_view path) const {
    return language_.empty() ? HasHeaderExtension(path) : language_.ends_with("-header");
  }

  bool ParseOwn(std::string_view argument) {
    if (argument == "--no-component") {
      result_.component = false;
    } else if (argument == "--cache-headers") {
      result_.caches_headers = true;
    } else if (argument == "--plain-exit") {
      result_.exit_codes = false;
    } else if (argument == "-Wnarrow-long" || argument == "-Wno-narrow-long") {
      result_.warns_of_narrow_long = argument == "-Wnarrow-long";
    } else if (argument == "-funprototyped-calls") {
      // Accepted for the builds that pass it. The driver always finds such calls.
    } else if (argument == "-fglibc-behavior" || argument == "-fno-glibc-behavior") {
      result_.glibc_behavior = argument == "-fglibc-behavior";
    } else if (argument == "-fprocesses") {
      result_.processes = Processes::kAlways;
    } else if (argument == "-fno-processes") {
      result_.processes = Processes::kNever;
    } else {
      return ParsePassSwitch(argument, result_.passes);
    }
    return true;
  }

  // The last of these counts; the driver passes on what follows from it.
  bool ParseExceptions(std::string_view argument) {
    if (argument == "-fno-exceptions") {
      result_.exceptions = false;
    } else if (argument == "-fexceptions" || argument == "-fwasm-exceptions") {
      result_.exceptions = true;
    } else {
      return false;
    }
    return true;
  }

  bool ParseOutput(std::string_view argument) {
    if (argument == "-o" || argument == "--output") {
      if (std::optional<std::string> value = TakeValue()) {
        SetOutput(std::move(*value));
      } else {
        Keep(argument);
      }
      return true;
    }
    if (argument.starts_with("--output=")) {
      SetOutput(std::string(argument.substr(9)));
      return true;
    }
    // -o is clang's only option whose value may follow at once and that starts with these two
    // characters, apart from -object and -objcmt-…, which belong to Objective-C.
    if (argument.starts_with("-o") && !argument.starts_with("-objc") && argument != "-object") {
      SetOutput(std::string(argument.substr(2)));
      return true;
    }
    return false;
  }

  bool ParseLinker(std::string_view argument) {
    if (argument.starts_with("-Wl,")) {
      std::string kept;
      for (const std::string& part : FilterLinkerOptions(SplitAtCommas(argument.substr(4)))) {
        kept += ',' + part;
      }
      if (!kept.empty()) Keep("-Wl" + kept);
      return true;
    }
    if (argument == "-Xlinker") {
      const std::optional<std::string> value = TakeValue();
      if (!value) {
        Keep(argument);
      } else {
        for (const std::string& part : FilterLinkerOptions({*value})) {
          Keep("-Xlinker");
          Keep(part);
        }
      }
      return true;
    }
    if (argument == "-z") {
      if (const std::optional<std::string> value = TakeValue()) KeepLinkerKeyword(*value);
      return true;
    }
    if (argument.starts_with("-z")) {
      KeepLinkerKeyword(argument.substr(2));
      return true;
    }
    if (argument == "-l" || (argument.starts_with("-l") && argument.size() > 2)) {
      std::optional<std::string> name =
          argument == "-l" ? TakeValue() : std::optional<std::string>(argument.substr(2));
      result_.has_input = true;
      only_headers_ = false;
      if (name && !Contains(kBuiltInLibraries, *name)) Keep("-l" + *name);
      if (name == "tbb") result_.may_lack_tbb = ProbesOption(input_, position_ - 1) == Probing::kNo;
      if (name == "c") result_.names_libc = true;
      if (name && (*name == "stdc++" || *name == "supc++")) result_.cpp = true;
      return true;
    }
    return false;
  }

  // -z takes keywords; wasm-ld knows one of them.
  void KeepLinkerKeyword(std::string_view keyword) {
    if (keyword.starts_with("stack-size=")) Keep("-Wl,-z," + std::string(keyword));
  }

  // Drops what only concerns dynamic loading. A value may be in the next part, and with -Xlinker in
  // the next -Xlinker, which is why the pending option outlives the call.
  std::vector<std::string> FilterLinkerOptions(const std::vector<std::string>& parts) {
    std::vector<std::string> kept;
    for (const std::string& part : parts) {
      if (drop_linker_value_) {
        drop_linker_value_ = false;
        continue;
      }
      if (linker_keyword_follows_) {
        linker_keyword_follows_ = false;
        KeepLinkerKeyword(part);
        continue;
      }
      if (link_map_follows_) {
        link_map_follows_ = false;
        result_.link_map = part;
      }
      if (part == "-z") {
        linker_keyword_follows_ = true;
        continue;
      }
      if (part == "--version" || part == "-v" || part == "-V" || part == "--help") question_ = part;
      if (part == "-shared" || part == "--shared") {
        MakeShared();
        continue;
      }
      const std::string_view option = WithoutDashes(part);
      const std::string_view name = option.substr(0, option.find('='));
      if (part.starts_with('-') && name == "Map") {
        link_map_follows_ = name == option;
        if (name != option) result_.link_map = option.substr(name.size() + 1);
      }
      if (part.starts_with('-') && Contains(kMeaninglessLinkerOptions, name)) {
        drop_linker_value_ = name == option && Contains(kLinkerSeparateValue, name);
        continue;
      }
      if (part.starts_with("-z") && part.size() > 2) {
        KeepLinkerKeyword(std::string_view(part).substr(2));
        continue;
      }
      kept.push_back(part);
    }
    return kept;
  }

  // clang would ask for WebAssembly's own dynamic linking; see shared_objects.h.
  void MakeShared() {
    partial_ = true;
    Keep("-Wl,--shared");
  }

  void ParseMode(std::string_view argument) {
    if (Contains(kNoLink, argument) || argument.starts_with("-print-") ||
        argument.starts_with("--print-")) {
      no_link_ = true;
    }
    if (Contains(kNoCode, argument)) result_.may_generate_code = false;
    if (argument == "-dynamiclib" || argument == "-bundle") {
      Refuse(std::string(argument) + " is an option for macOS; use -shared");
    }
    if (argument == "-r" || argument == "--relocatable") partial_ = true;
    if (argument == "-nostdlib" || argument == "--nostdlib") {
      result_.start_files = false;
      result_.default_libraries = false;
    }
    if (argument == "-dumpmachine") print_target_ = true;
    if (argument.starts_with("-mexec-model=")) result_.reactor = argument.ends_with("=reactor");
    if (argument == "-nostdinc" || argument == "-nostdlibinc") result_.standard_headers = false;
    if (argument == "-nostartfiles") result_.start_files = false;
    if (argument == "-nodefaultlibs") result_.default_libraries = false;
    if (argument == "-nostdlib++") result_.cpp_library = false;
    if (argument == "-fvectorize" || argument == "-ftree-vectorize")
      result_.vectorizes_loops = true;
    if (argument == "-fno-vectorize" || argument == "-fno-tree-vectorize" ||
        argument == "-fno-tree-loop-vectorize") {
      result_.vectorizes_loops = false;
    }
    if (argument.starts_with("-g")) result_.debug_information = argument != "-g0";
    if (argument.starts_with("-x")) SetLanguage(argument.substr(2));
  }

  const std::vector<std::string>& input_;
  std::size_t position_ = 0;
  // What -x says of the inputs that follow.
  std::string language_;
  // An option that makes the linker tell about itself.
  std::string question_;
  CommandLine result_;
  bool has_cpp_source_ = false;
  bool wants_concepts_ = false;
  bool print_target_ = false;
  bool no_link_ = false;
  bool partial_ = false;
  bool only_headers_ = true;
  bool has_output_ = false;
  bool only_inputs_ = false;
  bool drop_linker_value_ = false;
  bool linker_keyword_follows_ = false;
  bool link_map_follows_ = false;
};

}  // namespace

CommandLine ParseCommandLine(Mode mode, const std::vector<std::string>& arguments) {
  return Parser(mode, arguments).Parse();
}

Mode ModeOfProgramName(std::string_view program) {
  return program.ends_with("++") ? Mode::kCpp : Mode::kC;
}

}  // namespace backtab
