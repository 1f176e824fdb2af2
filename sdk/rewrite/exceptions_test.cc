#include "exceptions.h"

#include <gtest/gtest.h>

#include <cstdio>

#include "module_testing.h"

namespace backtab {
namespace {

struct Function {
  std::string file;
  std::string name;
  Bytes body;  // with the locals, without the length
};

// A module of functions without parameters and results, and the linker's map of it. The second type
// is that of a block that gives an exception.
struct Program {
  std::string module;
  std::string link_map = "    Addr      Off     Size Out     In      Symbol\n";
};

Program Link(const std::vector<Function>& functions, bool has_tag = true) {
  Program program;
  Append(program.module, {0, 'a', 's', 'm', 1, 0, 0, 0});
  Append(program.module, {1, 8, 2, 0x60, 0, 0, 0x60, 0, 1, 0x69});
  if (has_tag) Append(program.module, {13, 3, 1, 0, 0});
  Bytes code = {static_cast<int>(functions.size())};
  program.link_map += "       -       20       40 CODE\n";
  for (const Function& function : functions) {
    char line[100];
    std::snprintf(line, sizeof line, "       - %8zx %8zx         %s:(%s)\n", 0x20 + code.size(),
                  function.body.size() + 1, function.file.c_str(), function.name.c_str());
    program.link_map += line;
    // The name without mangling, which looks the same.
    program.link_map += std::string(line, 25) + "                 space::(unnamed)(int)\n";
    code.push_back(static_cast<int>(function.body.size()));
    code.insert(code.end(), function.body.begin(), function.body.end());
  }
  program.link_map +=
      "       -       60       10 DATA\n       -       60        1         x.o:(data)\n";
  Append(program.module, {10, static_cast<int>(code.size())});
  Append(program.module, code);
  return program;
}

std::optional<std::string> Without(const Program& program) {
  return WithoutExceptions(program.module, program.link_map, {"/lib/"});
}

// block exnref, try_table (catch_all_ref 0), call 0, br 2, end, unreachable, end, throw_ref
const Bytes kCleaning = {0, 0x02, 0x69, 0x1f, 0x40, 1,    3,    0,   0x10,
                         0, 0x0c, 1,    0x0b, 0x00, 0x0b, 0x0a, 0x0b};
const Bytes kCleaningWithout = {0, 0x02, 0x7f, 0x02, 0x40, 1,    1,    1,   0x10,
                                0, 0x0c, 1,    0x0b, 0x00, 0x0b, 0x00, 0x0b};
const Bytes kPlain = {1, 2, 0x7f, 0x41, 0x85, 0x0a, 0x1a, 0x0b};

TEST(Exceptions, DisappearFromTheLibrary) {
  const std::optional<std::string> module =
      Without(Link({{"/lib/libc++.a(x.o)", "clean", kCleaning}, {"main.o", "main", kPlain}}));
  ASSERT_TRUE(module);
  Program expected =
      Link({{"/lib/libc++.a(x.o)", "clean", kCleaningWithout}, {"main.o", "main", kPlain}}, false);
  expected.module[17] = 0x7f;
  EXPECT_EQ(*module, expected.module);
}

TEST(Exceptions, StayWhereTheProgramCleansUp) {
  EXPECT_FALSE(Without(Link({{"main.o", "main", kCleaning}})));
}

TEST(Exceptions, StayWhereTheProgramThrows) {
  const Function clean = {"/lib/libc++.a(x.o)", "clean", kCleaning};
  const Function raise = {"/lib/libc++abi.a(x.o)", "__cxa_throw", kPlain};
  const Bytes calls_raise = {0, 0x10, 1, 0x0b};
  const Bytes calls_clean = {0, 0x10, 0, 0x0b};
  EXPECT_FALSE(Without(Link({clean, raise, {"main.o", "main", calls_raise}})));
  EXPECT_TRUE(Without(Link({clean, raise, {"main.o", "main", calls_clean}})));
}

TEST(Exceptions, StayWhereAllocationMayFail) {
  const char allocate[] = "_ZnwmRKSt9nothrow_t";
  EXPECT_FALSE(Without(Link({{"/lib/libc++abi.a(new.o)", allocate, kPlain}})));
  EXPECT_TRUE(Without(Link({{"new.o", allocate, kPlain}})));
}

TEST(Exceptions, RaisedByTheLibraryFindNoHandler) {
  const Bytes raise = {0, 0x20, 0, 0x08, 0x80, 0, 0x0b};
  const std::optional<std::string> module =
      Without(Link({{"/lib/libunwind.a(x.o)", "_Unwind_RaiseException", raise}}));
  ASSERT_TRUE(module);
  std::string end;
  Append(end, {0, 0x41, 5, 1, 1, 1, 0x0b});
  EXPECT_TRUE(module->ends_with(end));
}

TEST(Exceptions, StayInWhatIsNotUnderstood) {
  EXPECT_FALSE(Without(Link({{"/lib/x.a(x.o)", "odd", {0, 0xff, 0x0b}}})));
  EXPECT_FALSE(Without(Link({{"/lib/x.a(x.o)", "short", {0, 0x41}}})));
  Program unlisted = Link({{"/lib/x.a(x.o)", "x", kPlain}});
  unlisted.link_map.clear();
  EXPECT_FALSE(Without(unlisted));
  Program cut = Link({{"/lib/x.a(x.o)", "x", kPlain}});
  cut.module.resize(cut.module.size() - 3);
  EXPECT_FALSE(Without(cut));
  EXPECT_FALSE(WithoutExceptions("", "", {}));
}

TEST(Exceptions, AreNotLookedForWithoutATag) {
  EXPECT_FALSE(Without(Link({{"main.o", "main", kPlain}}, false)));
}

}  // namespace
}  // namespace backtab
