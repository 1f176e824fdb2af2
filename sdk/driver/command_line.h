// What one call of the driver asks for.
//
// The driver takes clang's command line. ParseCommandLine finds out what has to be known to turn it
// into a call for WebAssembly: whether it links, where to, and with which languages. Everything it
// does not have to understand stays in `arguments`, in order, for clang.

#ifndef BACKTAB_SDK_DRIVER_COMMAND_LINE_H_
#define BACKTAB_SDK_DRIVER_COMMAND_LINE_H_

#include <string>
#include <string_view>
#include <vector>

#include "../rewrite/passes.h"
#include "placement.h"
#include "sanitizers.h"

namespace backtab {

// The name the driver was called by decides how libraries are linked and how inputs of unknown
// language are compiled, as with clang and clang++.
enum class Mode { kC, kCpp };

enum class Action {
  kCompile,      // No linking: -c, -S, -E, -M, headers alone, --version and the like, or no input.
  kLink,         // Make a program, compiling sources on the way.
  kPartialLink,  // -r or -shared: make one object of several.
  kAskLinker,    // -Wl,--version and the like: `arguments` are for the linker alone.
  kPrintTarget,  // -dumpmachine
  kRefuse,       // Something that cannot be done; see `refusal`.
};

struct CommandLine {
  Action action = Action::kCompile;
  bool has_input = false;
  // False after -E, -fsyntax-only and the like.
  bool may_generate_code = true;
  // One sentence that names the cause and the remedy, when `action` is kRefuse.
  std::string refusal;
  // For clang, without what the driver itself handles (the output of a link, its own switches) and
  // without what means nothing for WebAssembly.
  std::vector<std::string> arguments;
  // Where a link goes; "a.out" unless told.
  std::string output = "a.out";
  // Where the user wants the linker's map; empty for nowhere.
  std::string link_map;
  // Whether anything on the command line is, or may be, C++.
  bool cpp = false;
  // False after -fno-exceptions.
  bool exceptions = true;
  // -g on the link keeps debug information in the program.
  bool debug_information = false;
  // False after --no-component: the result is the core module with its component type inside.
  bool component = true;
  // False after --plain-exit: the program tells its host only whether it succeeded.
  bool exit_codes = true;
  // True after -mexec-model=reactor: the program is a library whose exports the host calls.
  bool reactor = false;
  // False after -nostdlib or -nostartfiles, and -nostdlib or -nodefaultlibs.
  bool start_files = true;
  bool default_libraries = true;
  // Whether -lc is among the arguments, which then stands for the kernel, too.
  bool names_libc = false;
  // Builds pass -ltbb for libstdc++'s parallel algorithms. Those that ask for it want its headers.
  bool may_lack_tbb = false;
  // False after -nostdinc or -nostdlibinc.
  bool standard_headers = true;
  // False after -nostdlib++.
  bool cpp_library = true;
  // False after -Wno-narrow-long.
  bool warns_of_narrow_long = true;
  // True after -fvectorize or -ftree-vectorize.
  bool vectorizes_loops = false;
  // True after --cache-headers.
  bool caches_headers = false;
  // True after -fglibc-behavior.
  bool glibc_behavior = false;
  Processes processes = Processes::kIfUsed;
  PassSwitches passes;
  Sanitizers sanitizers;
};

// `arguments` excludes the program's name and has response files already expanded.
CommandLine ParseCommandLine(Mode mode, const std::vector<std::string>& arguments);

// Mode::kCpp when the last part of `program`, the path the driver was called by, ends in "++".
Mode ModeOfProgramName(std::string_view program);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COMMAND_LINE_H_
