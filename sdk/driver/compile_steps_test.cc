#include "compile_steps.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "system.h"

namespace backtab {
namespace {

constexpr const char kPassIsOff[] = "-wasm-disable-fix-irreducible-control-flow-pass";

// What LLVM prints for a function whose first block has these successors. Blocks 1 and 2 are a
// loop.
std::string MachineCode(const std::string& successors) {
  return "# *** IR Dump Before WebAssembly CFG Sort (wasm-cfg-sort) ***:\n"
         "# Machine code for function f: NoPHIs\n\nbb.0 (%ir-block.1):\n  successors: " +
         successors +
         "\n\nbb.1.loop:\n; predecessors: %bb.0, %bb.2\n  successors: %bb.2(0x80000000); "
         "%bb.2(100.00%)\n\n48B\tbb.2:\n\t  successors: %bb.1, %bb.3\n\nbb.3:\n  RETURN\n\n"
         "# End machine code for function f.\n";
}

// Compiles a large function with a back end that prints `machine_code` when its pass is off, and
// then ends with `status`. Returns, for each job that has written the object, whether it was off.
std::vector<bool> Compile(const std::string& machine_code, int status = 0) {
  const std::string directory = MakeTemporaryDirectory().value_or("");
  const std::string source = directory + "/scanner.c";
  WriteFile(source, "#define GO goto next\n");
  std::string yaml = "--- |\n  \n  target triple = \"wasm32\"\n  \n  define void @f() {\n";
  for (int i = 1; i < 2000; ++i) {
    yaml += "    br label %" + std::to_string(i) + "\n  \n  " + std::to_string(i) + ":\n";
  }
  yaml += "    ret void\n  }\n...\n";
  std::vector<bool> writers;
  const auto run = [&](const Job& job, const std::string& messages) {
    const std::string& output = job[job.size() - 4];
    if (job[2] == "-emit-llvm") return WriteFile(output, "\ntarget triple = \"wasm32\"\n") ? 0 : 1;
    if (output != "scanner.o") return WriteFile(output, yaml) ? 0 : 1;
    writers.push_back(std::ranges::count(job, kPassIsOff) > 0);
    return WriteFile(messages, writers.back() ? machine_code : "") && writers.back() ? status : 0;
  };
  const Job job = {"clang", "-cc1", "-emit-obj", "-o", "scanner.o", "-x", "c", source};
  EXPECT_EQ(CompileInSteps(ParseCompileJob(job).value_or(CompileJob()), {}, directory, run).status,
            0);
  Remove(directory);
  return writers;
}

TEST(CompileSteps, KeepsAnObjectWhoseLoopsHaveOneEntry) {
  EXPECT_EQ(Compile(MachineCode("%bb.1, %bb.3")), std::vector({true}));
}

TEST(CompileSteps, FallsBackIfTheBackEndHasAddedAnEntry) {
  EXPECT_EQ(Compile(MachineCode("%bb.1, %bb.2")), std::vector({true, false}));
}

TEST(CompileSteps, FallsBackIfTheCodeCannotBeChecked) {
  EXPECT_EQ(Compile(""), std::vector({true, false}));
  EXPECT_EQ(Compile(MachineCode("%bb.1").substr(0, 150)), std::vector({true, false}));
  EXPECT_EQ(Compile(MachineCode("%bb.1"), 1), std::vector({true, false}));
}

}  // namespace
}  // namespace backtab
