#include "module_check.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "module_testing.h"

namespace backtab {
namespace {

constexpr char kMapOfTwo[] = "- 10 9 CODE\n- 11 4   a.o:(first)\n- 15 4   b.o:(second)\n";

// A module with one global and two functions, which have one parameter each.
std::string ModuleOfTwo(const Bytes& first, const Bytes& second) {
  std::string module = EmptyModule();
  AppendSection(module, 1, {1, 0x60, 1, 0x7f, 0});
  AppendSection(module, 3, {2, 0, 0});
  AppendSection(module, 6, {1, 0x7f, 1, 0x41, 0, 0x0b});
  AppendSection(module, 10, Bodies({first, second}));
  return module;
}

TEST(CheckModule, AcceptsTheLastIndexOfEachKind) {
  const Bytes body = {1, 1, 0x7f, 0x02, 0x40, 0x20, 1, 0x10, 1, 0x23, 0, 0x0d, 1, 0x0b, 0x0b};
  EXPECT_EQ(CheckModule(ModuleOfTwo(body, body), kMapOfTwo), "");
}

TEST(CheckModule, NamesTheFunctionAndItsFault) {
  const std::pair<Bytes, std::string> cases[] = {
      {{0, 0x20, 1, 0x0b}, "unknown local"},
      {{0, 0x23, 1, 0x0b}, "unknown global"},
      {{0, 0x10, 2, 0x0b}, "unknown function"},
      {{0, 0x11, 1, 0, 0x0b}, "unknown type"},
      {{0, 0x02, 1, 0x0b, 0x0b}, "unknown type"},
      {{0, 0x0c, 1, 0x0b}, "unknown label"},
      {{0, 0x0e, 1, 1, 0, 0x0b}, "unknown label"},
      {{0, 0x1f, 0x40, 1, 2, 1, 0x0b, 0x0b}, "unknown label"},
      {{1, 1, 0xff, 0, 0x0b}, "unknown value type"},
      {{1, 1, 0x30, 0x0b}, "unknown value type"},
      {{0, 0x05, 0x0b}, "else without if"},
      {{0, 0x02, 0x40, 0x0b}, "missing end"},
      {{0, 0x0b, 0x0b}, "code after the end"},
  };
  for (const auto& [body, fault] : cases) {
    // The first function has an instruction that the driver does not know.
    EXPECT_EQ(CheckModule(ModuleOfTwo({0, 0x06, 0x40, 0x0b, 0x0b}, body), kMapOfTwo),
              "function second of b.o is not valid WebAssembly (" + fault +
                  "); recompile the objects, and check any assembly in them");
  }
}

TEST(CheckModule, HasTheEnginesLimitOfLocals) {
  const Bytes most = {1, 0xcf, 0x86, 3, 0x7f, 0x0b};
  EXPECT_EQ(CheckModule(ModuleOfTwo(most, most), kMapOfTwo), "");
  EXPECT_TRUE(CheckModule(ModuleOfTwo({1, 0xd0, 0x86, 3, 0x7f, 0x0b}, most), kMapOfTwo)
                  .starts_with("function first of a.o has more than the 50,000 local variables"));
}

TEST(CheckModule, RefusesATruncatedModule) {
  std::string module = ModuleOfTwo({0, 0x0b}, {0, 0x0b});
  module.pop_back();
  EXPECT_TRUE(CheckModule(module, kMapOfTwo)
                  .starts_with("the linked module is not valid WebAssembly (unexpected end)"));
}

TEST(CheckModule, LeavesWhatItDoesNotKnowToTheEngine) {
  std::string imports_memory = EmptyModule();
  AppendSection(imports_memory, 2, {1, 1, 'a', 1, 'b', 2, 0, 1});
  EXPECT_EQ(CheckModule(imports_memory, ""), "");
  EXPECT_EQ(CheckModule("", ""), "");
}

}  // namespace
}  // namespace backtab
