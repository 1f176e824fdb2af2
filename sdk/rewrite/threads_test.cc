#include "threads.h"

#include <gtest/gtest.h>

#include "module_testing.h"
#include "preemption.h"

namespace backtab {
namespace {

constexpr char kMap[] =
    "    Addr      Off     Size Out     In      Symbol\n"
    "       -       10       11 GLOBAL\n"
    "       0        0        0         __stack_pointer\n"
    "       1        0        0         __tls_base\n"
    "       -       20       40 CODE\n"
    "       -       21        4         /r/libkernel.a(preempt.o):(__kernel_preempt)\n"
    "       -       21        4                 __kernel_preempt\n"
    "       -       25        4         /r/libkernel.a(start.o):(__kernel_move_stack)\n"
    "       -       29        4         main.o:(_Z4userv)\n"
    "       -       60       10 DATA\n"
    "  800040       60      123 .tdata\n"
    "  800200      183      456 .rodata\n";

struct Parts {
  Bytes kernel = {0, 0x0b};
  // Takes 16 bytes of the stack and gives them back.
  Bytes user = {0,    0x23, 0,    0x41, 16,   0x6b, 0x24, 0x80, 0x80, 0,
                0x23, 0,    0x41, 16,   0x6a, 0x24, 0x80, 0x80, 0,    0x0b};
  int is_base_mutable = 0;
  bool has_exports = false;
  Bytes storage = Bytes(16);
};

std::string Module(const Parts& parts) {
  const Bytes move_stack = {0, 0x20, 0, 0x24, 0, 0x0b};
  std::string module = EmptyModule();
  AppendSection(module, 6, {2, 0x7f, 1, 0x41, 0, 0x0b, 0x7f, parts.is_base_mutable, 0x41, 0, 0x0b});
  Bytes exports = {2, 15};
  for (const char letter : std::string("__stack_pointer")) exports.push_back(letter);
  exports.insert(exports.end(), {3, 0, 10});
  for (const char letter : std::string("__tls_base")) exports.push_back(letter);
  exports.insert(exports.end(), {3, 1});
  if (parts.has_exports) AppendSection(module, 7, exports);
  AppendSection(module, 10, Bodies({parts.kernel, move_stack, parts.user}));
  Bytes data = {1, 0, 0x41, 0, 0x0b, 32};
  for (const char letter : std::string("backtab:storage")) data.push_back(letter);
  data.push_back(0);
  data.insert(data.end(), parts.storage.begin(), parts.storage.end());
  AppendSection(module, 11, data);
  return module;
}

std::set<std::uint64_t> Interruptible(const Parts& parts) {
  const std::string module = Module(parts);
  return InterruptibleFunctions(module, Symbols(module, kMap));
}

std::optional<std::string> Threaded(const Parts& parts, std::string_view map = kMap) {
  const std::string module = Module(parts);
  return WithThreads(module, Symbols(module, map), {2});
}

TEST(ThreadLocalStorage, GetsAMutableBaseAndItsSizeAndAlignment) {
  const std::string module = Module({});
  EXPECT_EQ(WithThreadLocalStorage(module, Symbols(module, kMap)),
            Module({.is_base_mutable = 1,
                    .storage = {0x23, 1, 0, 0, 0x40, 0, 0, 0, 0, 2, 0x80, 0, 0x56, 4, 0, 0}}));
}

TEST(Threads, GetExportsAndStackChecks) {
  const Bytes checked = {0,    0x23, 0,    0x41, 16,   0x6b, 0x10, 0x81, 0x80, 0,
                         0x23, 0,    0x41, 16,   0x6a, 0x24, 0x80, 0x80, 0,    0x0b};
  const std::string expected = Module({.user = checked, .has_exports = true});
  EXPECT_EQ(Threaded({}), expected);
  EXPECT_EQ(Threaded({.has_exports = true}), expected);
}

TEST(Threads, MaySwitchStacksUnchecked) {
  const Bytes switches = {0, 0x20, 0, 0x24, 0x80, 0x80, 0, 0x0b};
  EXPECT_EQ(Threaded({.user = switches}), Module({.user = switches, .has_exports = true}));
}

TEST(Threads, AreNotAddedToWhatIsNotUnderstood) {
  EXPECT_FALSE(Threaded({.user = {0, 0xff, 0x0b}}));
  EXPECT_FALSE(Threaded({}, ""));
}

TEST(Threads, ExistWhereTheLibrarysFunctionIsLinked) {
  EXPECT_TRUE(HasThreads(
      "       -       9b        9         /s/lib/libc.a(pthread_create.o):(__pthread_create)\n"
      "       -       9b        9                 __pthread_create\n"
      "       -       9b        9                 pthread_create\n"));
  EXPECT_FALSE(
      HasThreads("       -       9b        9         main.o:(pthread_create)\n"
                 "       -       9b        9                 pthread_create\n"));
}

TEST(Preemption, SparesTheKernelAndTheInlineFunctionsThatItCalls) {
  EXPECT_EQ(Interruptible({}), std::set<std::uint64_t>{2});
  EXPECT_TRUE(Interruptible({.kernel = {0, 0x10, 2, 0x0b}}).empty());
}

TEST(Preemption, SparesFunctionsWithARedZone) {
  EXPECT_TRUE(Interruptible({.user = {0, 0x23, 0, 0x41, 16, 0x6b, 0x1a, 0x0b}}).empty());
}

TEST(Preemption, TakesAnUnusedStackPointerForNoRedZone) {
  EXPECT_FALSE(Interruptible({.user = {0, 0x23, 0, 0x1a, 0x0b}}).empty());
}

}  // namespace
}  // namespace backtab
