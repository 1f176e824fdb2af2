#include "lto_check.h"

#include <algorithm>
#include <vector>

#include "archives.h"
#include "clang_arguments.h"
#include "compilation.h"
#include "compile_steps.h"
#include "ir_text.h"
#include "object_file.h"
#include "placement.h"
#include "system.h"
#include "vector_selection.h"

namespace backtab {
namespace {

constexpr std::string_view kUnseen =
    "the linker has not shown the code of its link-time optimization, which backtab must check; "
    "build without -flto, or set up backtab with a tested LLVM";

std::string SourceNameInIr(std::string_view module) {
  constexpr std::string_view kStart = "\nsource_filename = \"";
  module.remove_prefix(std::min(module.find(kStart), module.size() - kStart.size()) +
                       kStart.size());
  const std::string_view name = TakeUntil(module, '"');
  // Full link-time optimization has merged all files under this name.
  return name == "ld-temp.o" ? "a file" : std::string(name);
}

}  // namespace

bool HasBitcode(const std::vector<std::string>& files) {
  bool is_found = false;
  for (const std::string& file : files) {
    ForEachMember(file, ReadFile, [&](std::string_view object) { is_found |= IsBitcode(object); });
    if (is_found) break;
  }
  return is_found;
}

bool MayHaveCodeOfLto(std::string_view link_map) {
  return MentionsAny(link_map, {".lto.", "lto.tmp"});
}

int CheckedLinker::Link(Job command, const std::string& messages) {
  // A cached object would not be kept.
  std::erase_if(command, [](const auto& word) { return word.starts_with("--thinlto-cache-dir="); });
  // The empty module makes sure of an object, even if no member of an archive is needed.
  command.insert(command.end(),
                 {configuration_.runtime + "/mark.bc", "-mllvm", "-lto-embed-bitcode=optimized",
                  "--lto-obj-path=" + directory_ + "/lto/object"});
  for (;; optimizes_ = false) {
    if (!optimizes_) command.insert(command.end(), {"--lto-O0", "--lto-CGO2"});
    Remove(directory_ + "/lto");
    MakeDirectory(directory_ + "/lto");
    const int status = run_(command, messages);
    // LLVM also crashes on some code that needs a repair.
    if (status > 128 && optimizes_) continue;
    const std::string problem = status == 0 ? FindProblem() : "";
    if (problem.empty()) return status;
    if (optimizes_ && problem != kUnseen) continue;
    const std::string output = LinkerOption(command, "-o");
    if (IsFile(output)) Remove(output);
    WriteFile(messages, "error: " + problem + "\n");
    return 1;
  }
}

std::string CheckedLinker::FindProblem() {
  bool has_object = false;
  for (const std::string& name : ListDirectory(directory_ + "/lto")) {
    const std::string object = ReadFile(directory_ + "/lto/" + name).value_or("");
    if (object.empty()) continue;
    has_object = true;
    if (std::string problem = ProblemOfObject(object); !problem.empty()) return problem;
  }
  return has_object ? "" : std::string(kUnseen);
}

std::string CheckedLinker::ProblemOfObject(std::string_view object) {
  const std::string_view section = CustomSectionOf(object, ".llvmbc");
  if (!IsBitcode(section)) return std::string(kUnseen);
  const std::string bitcode(section);
  // Bitcode has the names of its functions as plain text, and an object those of its features.
  const std::string_view code = BeforePart(object, section);
  const bool may_need_repair = MentionsAny(bitcode, {"llvm.wasm.", "setjmp"}) ||
                               Mentions(CustomSectionOf(object, "target_features"), "tail-call") ||
                               MayHaveWideMask(code) || MayHaveMinimum(code);
  if (!may_need_repair || good_modules_.contains(bitcode)) return "";
  const std::string path = directory_ + "/linked.bc";
  if (!WriteFile(path, bitcode)) return "cannot write " + path;
  Compilation unit =
      Compilation(JobForIr(configuration_, path, ""), directory_, run_).OfOptimizedIr(path);
  unit.RunUntil(Stage::kLowered);
  if (unit.status() != 0) return std::string(kUnseen);
  if (NeedsRepair(unit.module())) {
    return "LLVM would miscompile the bitcode of " + SourceNameInIr(unit.module()) +
           ", which the linker cannot repair; recompile it with -c, and without -emit-llvm";
  }
  good_modules_.insert(bitcode);
  return "";
}

}  // namespace backtab
