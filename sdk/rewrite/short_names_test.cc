#include "short_names.h"

#include <gtest/gtest.h>

#include "module_testing.h"
#include "module_writer.h"

namespace backtab {
namespace {

TEST(ShortName, WritesTheTypesOfTheLibraryAsProgramsDo) {
  EXPECT_EQ(ShortName("(anonymous namespace)::Put(std::__1::basic_string<char, "
                      "std::__1::char_traits<char>, std::__1::allocator<char>> const&, "
                      "std::__1::basic_string_view<char, std::__1::char_traits<char>>)"),
            "(anonymous namespace)::Put(std::string const&, std::string_view)");
  EXPECT_EQ(ShortName("std::__1::__fs::filesystem::path::empty[abi:ne200100]() const"),
            "std::filesystem::path::empty() const");
}

TEST(ShortName, KeepsWhatTellsAProgramsFunctionsApart) {
  for (const char* name :
       {"main", "Get[abi:v2]()", "Get[abi:", "f(std::basic_string<char, Traits>)"}) {
    EXPECT_EQ(ShortName(name), name);
  }
}

std::string ModuleWithName(std::string_view name) {
  std::string functions = {1, 7};
  AppendText(functions, name);
  std::string names;
  AppendText(names, "name");
  AppendBytes(names, {0, 2, 1, 'm', 1});
  AppendText(names, functions);
  AppendBytes(names, {7, 1, 0});
  std::string module = EmptyModule();
  AppendSection(module, 1, {1, 0x60, 0, 0});
  AppendBytes(module, {0});
  AppendText(module, names);
  AppendSection(module, 0, {1, 'x', 42});
  return module;
}

TEST(WithShortNames, ChangesOnlyTheNamesOfFunctions) {
  EXPECT_EQ(WithShortNames(ModuleWithName("std::__1::f()")), ModuleWithName("std::f()"));
}

TEST(WithShortNames, LeavesAModuleWithoutNamesAndADamagedOne) {
  EXPECT_EQ(WithShortNames(EmptyModule()), std::nullopt);
  EXPECT_EQ(WithShortNames(ModuleWithName("std::__1::f()").substr(0, 30)), std::nullopt);
}

}  // namespace
}  // namespace backtab
