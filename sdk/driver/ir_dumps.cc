#include "ir_dumps.h"

#include "coroutines.h"
#include "handler_phis.h"
#include "system.h"
#include "thread_local_calls.h"

namespace backtab {
namespace {

// The last passes over a whole module: before code generation, and before writing bitcode.
constexpr std::string_view kLastPasses = "rel-lookup-table-converter,name-anon-globals";

std::string DumpDirectory(const std::string& directory) { return directory + "/dump"; }

std::vector<std::string> DumpOptions(const std::string& passes, const std::string& functions,
                                     const std::string& directory) {
  if (!MakeDirectory(DumpDirectory(directory))) return {};
  std::vector<std::string> options = {"-mllvm", "-print-before=" + passes, "-mllvm",
                                      "-ir-dump-directory=" + DumpDirectory(directory)};
  if (!functions.empty()) {
    options.insert(options.end(), {"-mllvm", std::string(kDumpOnlyWith) + functions, "-mllvm",
                                   "-print-module-scope"});
  }
  return options;
}

}  // namespace

std::vector<std::string> CompilerDumpOptions(bool is_c, bool optimizes,
                                             const std::string& directory) {
  // An early pass over the whole module, which differs between LLVM's two pipelines.
  std::string passes = optimizes ? "forceattrs" : "always-inline";
  if (is_c) return DumpOptions(passes, "", directory);
  std::string functions = std::string(kCoroutineBegin).append(",").append(kThreadLocalAddress);
  if (optimizes) {
    passes.append(",").append(kLastPasses);
    functions.append(",").append(kGetException);
  }
  return DumpOptions(passes, functions, directory);
}

std::vector<std::string> LinkerDumpOptions(const std::string& directory) {
  return DumpOptions(std::string(kLastPasses), std::string(kGetException), directory);
}

// LLVM chooses the names of the files.
std::string TakeDumps(const std::string& directory) {
  std::string modules;
  while (const std::optional<std::string> name = FirstInDirectory(DumpDirectory(directory))) {
    const std::string path = DumpDirectory(directory) + "/" + *name;
    modules += ReadFile(path).value_or("");
    Remove(path);
    if (IsFile(path)) break;
  }
  return modules;
}

std::string ReadDumps(const std::string& directory) {
  std::string modules = TakeDumps(directory);
  if (!modules.empty()) WriteFile(DumpDirectory(directory) + "/all", modules);
  return modules;
}

}  // namespace backtab
