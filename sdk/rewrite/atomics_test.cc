#include "atomics.h"

#include <gtest/gtest.h>

#include "module_testing.h"

namespace backtab {
namespace {

const Bytes kType = {0x60, 1, 0x7f, 1, 0x7f};  // (i32) -> i32

// A module of functions of the type above and, at its end, of those in `added`, whose type comes
// second.
std::string Module(const std::vector<Bytes>& bodies, const Bytes& added_type = {},
                   const std::vector<Bytes>& added = {}) {
  std::string module = EmptyModule();
  Bytes types = {added.empty() ? 1 : 2};
  types.insert(types.end(), kType.begin(), kType.end());
  types.insert(types.end(), added_type.begin(), added_type.end());
  AppendSection(module, 1, types);
  Bytes functions = {static_cast<int>(bodies.size() + added.size())};
  functions.resize(1 + bodies.size());
  functions.resize(functions.size() + added.size(), 1);
  AppendSection(module, 3, functions);
  std::vector<Bytes> all = bodies;
  all.insert(all.end(), added.begin(), added.end());
  AppendSection(module, 10, Bodies(all));
  return module;
}

// With a section that refers to places in the code.
std::string WithDebugInformation(std::string module) {
  AppendSection(module, 0, {11, '.', 'd', 'e', 'b', 'u', 'g', '_', 'i', 'n', 'f', 'o', 42});
  return module;
}

// i32.atomic.load8_u, i64.atomic.store32, atomic.fence
const Bytes kSimple = {0, 0x20, 0,    0xfe, 0x12, 0,    5, 0x1a, 0x20, 0, 0x42,
                       1, 0xfe, 0x1d, 2,    0,    0xfe, 3, 0,    0x20, 0, 0x0b};

TEST(Atomics, BecomeOrdinaryInstructions) {
  const Bytes plain = {0, 0x20, 0, 0x2d, 0, 5, 0x1a, 0x20, 0, 0x42, 1, 0x3e, 2, 0, 0x20, 0, 0x0b};
  EXPECT_EQ(WithoutAtomics(Module({kSimple})), Module({plain}));
}

TEST(Atomics, BecomeWhatTheCompilerMakesOfOrdinaryVariables) {
  // i32.atomic.rmw.add at offset 8, in a function with a parameter and three locals
  const Bytes add = {1, 3, 0x7e, 0x20, 0, 0x41, 1, 0xfe, 0x1e, 2, 8, 0x1a, 0x20, 0, 0x0b};
  const Bytes plain = {1,    3, 0x7e, 0x20, 0, 0x20, 0,    0x28, 2,   8,
                       0x41, 1, 0x6a, 0x36, 2, 8,    0x20, 0,    0x0b};
  // i64.atomic.rmw8.cmpxchg_u
  const Bytes compare = {0, 0x20, 0, 0x42, 1, 0x42, 2, 0xfe, 0x4c, 0, 0, 0x1a, 0x20, 0, 0x0b};
  const Bytes if_equal = {0, 0x20, 0,    0x31, 0,    0, 0x42, 1, 0x42, 0xff, 1,    0x83, 0x51,
                          4, 0x40, 0x20, 0,    0x42, 2, 0x3c, 0, 0,    0x0b, 0x20, 0,    0x0b};
  // i32.atomic.rmw.xchg
  const Bytes exchange = {0, 0x20, 0, 0x41, 1, 0xfe, 0x41, 2, 0, 0x0b};
  const Bytes load_first = {0, 0x20, 0, 0x28, 2, 0, 0x20, 0, 0x41, 1, 0x36, 2, 0, 0x0b};
  EXPECT_EQ(WithoutAtomics(Module({add, compare, exchange})),
            Module({plain, if_equal, load_first}));
}

TEST(Atomics, GetLocalsForWhatTheyUseTwice) {
  // i32.atomic.rmw.sub of an address that is in a local, and with all that it takes computed
  const Bytes atomic = {0,    0x20, 0,    0x22, 0, 0x41, 1,    0xfe, 0x25, 2, 0,   0x1a,
                        0x20, 0,    0x45, 0x20, 0, 0x45, 0xfe, 0x25, 2,    0, 0x0b};
  const Bytes plain = {3,    1,    0x7f, 1,    0x7f, 1,    0x7f, 0x20, 0,    0x22, 0,    0x20,
                       0,    0x28, 2,    0,    0x41, 1,    0x6b, 0x36, 2,    0,    0x20, 0,
                       0x45, 0x20, 0,    0x45, 0x21, 1,    0x22, 2,    0x20, 2,    0x28, 2,
                       0,    0x22, 3,    0x20, 1,    0x6b, 0x36, 2,    0,    0x20, 3,    0x0b};
  EXPECT_EQ(WithoutAtomics(Module({atomic})), Module({plain}));
}

TEST(Atomics, KeepTheirPlaceForDebugInformation) {
  const Bytes plain = {0, 0x20, 0,    1, 0x2d, 0, 5, 0x1a, 0x20, 0, 0x42,
                       1, 1,    0x3e, 2, 0,    1, 1, 1,    0x20, 0, 0x0b};
  EXPECT_EQ(WithoutAtomics(WithDebugInformation(Module({kSimple}))),
            WithDebugInformation(Module({plain})));
}

TEST(Atomics, BecomeCallsWhereTheyKeepTheirPlaceAndTakeSeveralInstructions) {
  // i32.atomic.rmw.add at offset 8, twice
  const Bytes atomic = {0,    0x20, 0,    0x41, 1,    0xfe, 0x1e, 2, 8,   0x1a,
                        0x20, 0,    0x41, 2,    0xfe, 0x1e, 2,    8, 0x0b};
  const Bytes calls = {0,    0x20, 0,    0x41, 1,    0x10, 0x81, 0x80, 0,   0x1a,
                       0x20, 0,    0x41, 2,    0x10, 0x81, 0x80, 0,    0x0b};
  const Bytes add = {1, 1,    0x7f, 0x20, 0,    0x20, 0, 0x28, 2, 8,   0x22,
                     2, 0x20, 1,    0x6a, 0x36, 2,    8, 0x20, 2, 0x0b};
  EXPECT_EQ(WithoutAtomics(WithDebugInformation(Module({atomic}))),
            WithDebugInformation(Module({calls}, {0x60, 2, 0x7f, 0x7f, 1, 0x7f}, {add})));
}

TEST(Atomics, TakeNoOperandsOfAnotherInstruction) {
  // memory.atomic.notify, whose result is added
  const Bytes atomic = {0, 0x20, 0, 0x20, 0, 0x41, 1, 0xfe, 0, 2, 0, 0xfe, 0x1e, 2, 8, 0x0b};
  const std::optional<std::string> lowered = WithoutAtomics(Module({atomic}));
  ASSERT_TRUE(lowered);
  EXPECT_NE(lowered->find(std::string("\x20\0\x20\0\x41\1\xfe\0\2\0", 10)), std::string::npos);
}

TEST(Atomics, ArePreemptionPointsWhereAProgramMayWait) {
  const Bytes load = {0, 0x20, 0, 0xfe, 0x10, 2, 0, 0x0b};
  const Bytes loads = {0, 0x20, 0, 0x10, 0, 0x28, 2, 0, 0x0b};
  EXPECT_EQ(WithoutAtomics(Module({load}), {0, {0}}), Module({loads}));
}

TEST(Atomics, ArePreemptionPointsWhereTheyChangeNothing) {
  // i64.atomic.rmw.or
  const Bytes atomic = {0, 0x20, 0, 0x42, 1, 0xfe, 0x34, 3, 8, 0xa7, 0x0b};
  const Bytes sets = {1,    1,    0x7e, 0x20, 0,    0x20, 0,    0x29, 3,    8,    0x22, 1,
                      0x42, 1,    0x84, 0x37, 3,    8,    0x20, 0,    0x29, 3,    8,    0x20,
                      1,    0x51, 4,    0x40, 0x10, 0,    0x0b, 0x20, 1,    0xa7, 0x0b};
  EXPECT_EQ(WithoutAtomics(Module({atomic}), {0, {0}}), Module({sets}));
}

TEST(Atomics, AreNoPreemptionPointsInOtherFunctions) {
  const Bytes load = {0, 0x20, 0, 0xfe, 0x10, 2, 0, 0x0b};
  EXPECT_EQ(WithoutAtomics(Module({load}), {0, {}}), Module({{0, 0x20, 0, 0x28, 2, 0, 0x0b}}));
}

TEST(Atomics, StayWhereNothingIsToDoOrToUnderstand) {
  EXPECT_FALSE(WithoutAtomics(Module({{0, 0x20, 0, 0x0b}})));
  EXPECT_FALSE(WithoutAtomics(Module({{0, 0xff, 0x0b}, {0, 0x20, 0, 0xfe, 0x10, 2, 0, 0x0b}})));
  std::string cut = Module({{0, 0x20, 0, 0xfe, 0x10, 2, 0, 0x0b}});
  cut.resize(cut.size() - 2);
  EXPECT_FALSE(WithoutAtomics(cut));
  EXPECT_FALSE(WithoutAtomics(""));
}

}  // namespace
}  // namespace backtab
