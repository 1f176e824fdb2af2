#include "clang_arguments.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "../rewrite/access_points.h"

namespace backtab {
namespace {

// As much as Linux gives the main thread; pages that are never touched cost nothing. thread_local
// variables come next, and the odd 16 bytes make their address tell their alignment.
constexpr const char kStackSize[] = "8388624";

void Append(std::vector<std::string>& list, std::initializer_list<std::string> items) {
  list.insert(list.end(), items);
}

// LLVM's own options, without `-mllvm`, for all that generates code from IR alone.
// `tool` is "clang" or "linker".
std::vector<std::string> LlvmOptions(const Configuration& configuration, std::string_view tool) {
  std::vector<std::string> options;
  // An LLVM that has this option silently drops all handlers without it.
  if (configuration.without_eh_option.find(tool) == std::string::npos)
    options.emplace_back("-wasm-enable-eh");
  for (std::size_t i = 1; i < configuration.flags.size(); ++i) {
    if (configuration.flags[i - 1] == "-mllvm") options.push_back(configuration.flags[i]);
  }
  return options;
}

void AppendCompileOptions(const Configuration& configuration, const CommandLine& command,
                          std::vector<std::string>& list) {
  list.push_back("--sysroot=" + configuration.sysroot);
  list.insert(list.end(), configuration.flags.begin(), configuration.flags.end());
  if (command.cpp) {
    // clang ignores this for C.
    Append(list, {"-stdlib++-isystem", configuration.sysroot + "/include/c++/v1"});
  }
  // For -print-file-name.
  Append(list, {"-B" + configuration.runtime, "-B" + configuration.sysroot + "/lib"});
  // WebAssembly hides its call stack. Programs ask only to tell where something was called from.
  list.push_back("-D__builtin_return_address(level)=((void*)0)");
  // There are no registers to save, but the link has to learn of the wish (rewrite/collectors.h).
  list.push_back(
      "-D__builtin_unwind_init()=__extension__({"
      "extern void __save_registers(void)__asm(\"__save_registers\");__save_registers();})");
  // See earlier_objects.h.
  Append(list, {"-Xclang", "-mlink-bitcode-file", "-Xclang", configuration.runtime + "/mark.bc"});
  if (command.glibc_behavior) {
    list.push_back("-DBACKTAB_GLIBC_BEHAVIOR");
    Append(list,
           {"-Xclang", "-mlink-bitcode-file", "-Xclang", configuration.runtime + "/glibc_mark.bc"});
  }
  // Assertions in headers name their file; programs must not depend on where those are.
  for (const std::string& directory :
       {configuration.sysroot, configuration.runtime, configuration.prefix}) {
    list.push_back("-fmacro-prefix-map=" + directory + "/=");
  }
  if (command.sanitizers.address) {
    Append(list, {"-mllvm", "-asan-force-dynamic-shadow"});
    // Functions with more accesses call their checks. Branches would make LLVM's back end take
    // minutes for large ones, and with -fsimulation each load of the shadow would get a point.
    const std::string most = command.passes.simulation ? "0" : "400";
    Append(list, {"-mllvm", "-asan-instrumentation-with-call-threshold=" + most});
  }
  if (!command.exceptions) {
    list.push_back("-fno-exceptions");
  } else if (command.cpp) {
    list.push_back("-fwasm-exceptions");
  }
}

// These follow the user's options, because -O2 would turn the SLP vectorizer on again.
void AppendSimdOptions(const CommandLine& command, std::vector<std::string>& list) {
  const auto has = [&command](const char* option) {
    return std::ranges::count(command.arguments, option) > 0;
  };
  // -mcpu=bleeding-edge includes -msimd128.
  const bool is_chosen = has("-msimd128") || has("-mno-simd128") || has("-mrelaxed-simd") ||
                         has("-mcpu=bleeding-edge");
  // Checks must see each element. Unlike -mno-simd128, this keeps the way vectors are passed.
  const bool is_checked = command.passes.simulation || command.sanitizers.address;
  if (command.vectorizes_loops && (is_chosen || !is_checked)) {
    // These override target.flags.
    Append(list, {"-mllvm", std::string(kVectorizeLoops)});
    if (command.action != Action::kCompile)
      list.push_back(std::string("-Wl,-mllvm,-").append(kVectorizeLoops));
  }
  if (is_chosen) return;
  // Programs take the macro for Emscripten: xxHash would include <arm_neon.h>.
  Append(list, {"-msimd128", "-U__wasm_simd128__"});
  // Joining the accesses to neighboring variables would hide their races from the simulator, which
  // only the link may ask for.
  if (!has("-fslp-vectorize")) list.push_back("-fno-slp-vectorize");
}

// The user's directories come first, as on Linux: a project may have a sys/queue.h of its own.
void AppendArguments(const Configuration& configuration, const CommandLine& command,
                     std::vector<std::string>& list) {
  list.insert(list.end(), command.arguments.begin(), command.arguments.end());
  AppendSimdOptions(command, list);
  // These assume that link-time optimization sees every class, but some files are compiled without
  // it (compile_steps.h).
  for (const std::string name : {"whole-program-vtables", "virtual-function-elimination"}) {
    if (std::ranges::count(list, "-f" + name) > 0) list.push_back("-fno-" + name);
  }
  if (command.standard_headers) {
    Append(list, {"-isystem", configuration.prefix + "/include", "-isystem",
                  configuration.runtime + "/include"});
    Append(list, {"-idirafter", configuration.runtime + "/compiler-rt/include"});
  }
  Append(list, {"-L" + configuration.prefix + "/lib", "-L" + configuration.runtime,
                "-L" + configuration.sysroot + "/lib"});
  if (command.may_lack_tbb) list.push_back("-L" + configuration.sysroot + "/lib/empty");
  // Not every step uses all of our options. This comes after the user's, where Meson makes it an
  // error.
  list.push_back("-Wno-unused-command-line-argument");
}

// These string functions read beyond their strings, which would blind or alarm the checks.
void InsertSimdLibrary(const std::string& runtime, const CommandLine& command,
                       std::vector<std::string>& list) {
  bool has_simd = true;
  for (const std::string& argument : command.arguments) {
    if (argument == "-msimd128" || argument == "-mno-simd128") has_simd = argument == "-msimd128";
  }
  if (!has_simd || command.passes.simulation || command.sanitizers.address) return;
  const auto place = std::ranges::find(list, "-lc");
  bool is_whole = false;
  for (auto each = list.begin(); each != place; ++each) {
    const size_t found = each->rfind("-whole-archive");
    if (found != std::string::npos) is_whole = !each->substr(0, found).ends_with("-no");
  }
  if (is_whole) return;  // The C library then brings its own functions of these names.
  // Among the user's arguments, -x would turn a path into a source file.
  list.insert(place, place == list.end() ? runtime + "simd/libc.a" : "-l:simd/libc.a");
}

void AppendLibraries(Mode mode, const Configuration& configuration, const CommandLine& command,
                     std::vector<std::string>& list) {
  // A language the user named with -x is not that of what follows.
  Append(list, {"-x", "none"});
  const std::string runtime = configuration.runtime + "/";
  if (command.start_files && command.reactor) {
    // libwasi.a has the types of WASI's imports without the export wasi:cli/run.
    Append(list, {runtime + "reactor/crt1.o", runtime + "reactor.o",
                  "-Wl,--undefined=__component_type_object_force_link_wasip2"});
  } else if (command.start_files) {
    Append(list, {runtime + "crt1.o", runtime + "command_type.o"});
  }
  if (command.sanitizers.address) {
    Append(list,
           {"-Wl,--whole-archive", runtime + "compiler-rt/libasan.a", "-Wl,--no-whole-archive"});
  } else if (command.sanitizers.others) {
    list.push_back(runtime + "compiler-rt/libubsan.a");
  }
  if (command.cpp_library && command.default_libraries && (mode == Mode::kCpp || command.cpp)) {
    Append(list, {runtime + "terminate.o", "-lc++", "-lc++abi", "-lunwind"});
    list.push_back("-Wl,--wrap=_Unwind_RaiseException,--wrap=_ZSt9terminatev");
  }
  if (!command.default_libraries && !command.names_libc) return;
  // Only instrumented objects take anything from it.
  list.push_back(runtime + "compiler-rt/libprofile.a");
  if (command.passes.simulation) list.push_back(runtime + "libsimulation.a");
  InsertSimdLibrary(runtime, command, list);
  Append(list, {runtime + (command.exit_codes ? "exit.o" : "plain_exit.o"), runtime + "libc.a",
                runtime + "libkernel.a", runtime + "libprocesses.a", runtime + "libmissing.a",
                runtime + "libwasi.a", configuration.builtins});
  // Only the host calls it.
  list.push_back("-Wl,--undefined=cabi_realloc");
  if (command.passes.simulation) {
    list.push_back(std::string("-Wl,--undefined=").append(kAccessPointFunction));
    list.push_back(std::string("-Wl,--undefined=").append(kWriteCheckFunction));
  }
  if (ReasonAgainstProcesses(command).empty()) {
    list.push_back("-Wl," + LinkStepArgument(command.processes));
  }
}

}  // namespace

// A process starts in crt1.o, and its kernel is a component that has no other exports.
std::string ReasonAgainstProcesses(const CommandLine& command) {
  if (command.reactor) return "a library (-mexec-model=reactor) cannot have processes";
  if (!command.component) return "a core module (--no-component) cannot have processes";
  if (!command.start_files) return "a program without start files cannot have processes";
  return command.processes == Processes::kNever ? "it is linked with -fno-processes" : "";
}

CompileJob JobForIr(const Configuration& configuration, std::string input, std::string output) {
  CompileJob job = {.clang = configuration.clang,
                    .action = "-emit-obj",
                    .options = {"-triple", "wasm32-unknown-wasip2", "-O2", "-w",
                                "-mrelocation-model", "static", "-exception-model=wasm"},
                    .language = "ir",
                    .input = std::move(input),
                    .output = std::move(output)};
  for (const std::string& option : LlvmOptions(configuration, "clang")) job.Add({"-mllvm", option});
  return job;
}

std::vector<std::string> ClangArguments(Mode mode, const Configuration& configuration,
                                        const CommandLine& command, const std::string& core_module,
                                        const std::string& link_map,
                                        const std::string& references) {
  std::vector<std::string> list;
  list.push_back(mode == Mode::kCpp ? configuration.clangxx : configuration.clang);
  AppendCompileOptions(configuration, command, list);

  if (command.action == Action::kCompile) {
    AppendArguments(configuration, command, list);
    return list;
  }

  // clang would run wasm-opt after the link if it found one; it must not depend on that.
  Append(list,
         {"-fuse-ld=lld", "-nostartfiles", "-nodefaultlibs", "-noprofilelib", "--no-wasm-opt"});
  // With -flto it is the linker that generates code, and clang passes it none of LLVM's options.
  list.emplace_back("-Wl,-mllvm,-exception-model=wasm");
  // With one dash, an option such as -loop-… would look like a library.
  for (const std::string& option : LlvmOptions(configuration, "linker"))
    list.push_back("-Wl,-mllvm,-" + option);
  if (command.action == Action::kPartialLink) {
    AppendArguments(configuration, command, list);
    if (command.glibc_behavior)
      Append(list, {"-x", "none", configuration.runtime + "/glibc_mark.o"});
    Append(list, {"-o", command.output});
    return list;
  }
  Append(list, {std::string("-Wl,-z,stack-size=") + kStackSize, "-Wl,-Map," + link_map});
  // A function pointer is an index into the table, and must differ from SIG_IGN and SIG_HOLD.
  list.push_back("-Wl,--table-base=3");
  list.push_back("-Wl,--why-extract=" + references);
  // Libraries may carry debug information, which would triple the size of a small program.
  if (!command.debug_information) list.push_back("-Wl,--strip-debug");
  AppendArguments(configuration, command, list);
  AppendLibraries(mode, configuration, command, list);
  Append(list, {"-o", core_module});
  return list;
}

}  // namespace backtab
