#include "module_check.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "module_testing.h"

namespace backtab {
namespace {

// Each fault as "FUNCTION: REASON;".
std::string FaultsOf(const std::string& module) {
  std::string text;
  for (const auto& [reason, function] : CheckModule(module)) {
    if (function) text += std::to_string(function->index) + ": ";
    text.append(reason) += ';';
  }
  return text;
}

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
  EXPECT_EQ(FaultsOf(ModuleOfTwo(body, body)), "");
}

TEST(CheckModule, NamesTheFunctionAndItsFault) {
  const std::pair<Bytes, std::string> cases[] = {
      {{0, 0x20, 1, 0x0b}, "unknown local"},
      {{0, 0x23, 1, 0x0b}, "unknown global"},
      {{0, 0x10, 2, 0x0b}, "unknown function"},
      {{0, 0x11, 1, 0, 0x0b}, "unknown type"},
      {{0, 0x02, 1, 0x0b, 0x0b}, "unknown type"},
      {{0, 0x0c, 1, 0x0b}, "unknown label"},
      {{0, 0x20, 0, 0x0e, 1, 1, 0, 0x0b}, "unknown label"},
      {{0, 0x1f, 0x40, 1, 2, 1, 0x0b, 0x0b}, "unknown label"},
      {{1, 1, 0xff, 0, 0x0b}, "unknown value type"},
      {{1, 1, 0x30, 0x0b}, "unknown value type"},
      {{0, 0x42, 0, 0x21, 0, 0x0b}, "type mismatch"},
      {{0, 0x02, 0x7f, 0x20, 0, 0x20, 0, 0x0e, 1, 0, 1, 0x0b, 0x1a, 0x0b}, "type mismatch"},
      {{0, 0x1f, 0x40, 1, 3, 0, 0x0b, 0x0b}, "type mismatch"},
      {{0, 0xff, 0x0b}, "unknown instruction"},
      {{0, 0x05, 0x0b}, "else without if"},
      {{0, 0x02, 0x40, 0x0b}, "missing end"},
      {{0, 0x0b, 0x0b}, "code after the end"},
  };
  for (const auto& [body, fault] : cases) {
    // The first function has an instruction that the driver does not know.
    EXPECT_EQ(FaultsOf(ModuleOfTwo({0, 0x06, 0x40, 0x0b, 0x0b}, body)), "1: " + fault + ";");
  }
}

TEST(CheckModule, HasTheEnginesLimitOfLocals) {
  const Bytes most = {1, 0xcf, 0x86, 3, 0x7f, 0x0b};
  EXPECT_EQ(FaultsOf(ModuleOfTwo(most, most)), "");
  EXPECT_TRUE(FaultsOf(ModuleOfTwo({1, 0xd0, 0x86, 3, 0x7f, 0x0b}, most))
                  .starts_with("0: has more than the 50,000 local variables"));
}

TEST(CheckModule, RefusesATruncatedModule) {
  std::string module = ModuleOfTwo({0, 0x0b}, {0, 0x0b});
  module.pop_back();
  EXPECT_EQ(FaultsOf(module), "unexpected end;");
}

TEST(CheckModule, AcceptsAnImportedMemoryAndOtherFiles) {
  std::string imports_memory = EmptyModule();
  AppendSection(imports_memory, 2, {1, 1, 'a', 1, 'b', 2, 0, 1});
  EXPECT_EQ(FaultsOf(imports_memory), "");
  EXPECT_EQ(FaultsOf(""), "");
}

}  // namespace
}  // namespace backtab
