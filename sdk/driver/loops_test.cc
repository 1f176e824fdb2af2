#include "loops.h"

#include <gtest/gtest.h>

#include "module_testing.h"

namespace backtab {
namespace {

// Function 0 is the kernel's. Function 1 has two parameters and consists of a loop around `body`.
std::string WithLoop(Bytes body, bool has_debug_information = false) {
  body.insert(body.begin(), {0, 0x03, 0x40});
  body.insert(body.end(), {0x0b, 0x0b});
  std::string module = EmptyModule();
  AppendSection(module, 1, {2, 0x60, 0, 0, 0x60, 2, 0x7f, 0x7f, 0});
  AppendSection(module, 3, {2, 0, 1});
  AppendSection(module, 10, Bodies({{0, 0x0b}, body}));
  if (has_debug_information) AppendSection(module, 0, {7, '.', 'd', 'e', 'b', 'u', 'g', '_'});
  return module;
}

bool IsPreempted(const Bytes& body, bool all_loops = false) {
  return WithPreemptedLoops(WithLoop(body), {0, {1}}, all_loops).has_value();
}

// do ++pointer; while (*pointer);
const Bytes kScan = {0x20, 0, 0x41, 1, 0x6a, 0x22, 0, 0x2d, 0, 0, 0x0d, 0};
// while (*pointer);
const Bytes kPoll = {0x20, 0, 0x2d, 0, 0, 0x0d, 0};

TEST(Loops, ArePreemptedWhereTheyMayNeverEnd) {
  EXPECT_TRUE(IsPreempted(kPoll));
  EXPECT_TRUE(IsPreempted({0x41, 8, 0x2d, 0, 0, 0x0d, 0})) << "polls a global variable";
  EXPECT_TRUE(IsPreempted({0x23, 0, 0x41, 8, 0x6a, 0x2d, 0, 0, 0x0d, 0})) << "polls a thread_local";
  EXPECT_TRUE(IsPreempted({0x0c, 0})) << "has no condition";
  EXPECT_TRUE(IsPreempted({0x10, 0, 0x20, 0, 0x0d, 0})) << "has a call";
  EXPECT_TRUE(IsPreempted({0x03, 0x40, 0x20, 1, 0x0d, 0, 0x0b, 0x20, 0, 0x0d, 0})) << "is outer";
}

TEST(Loops, ThatEndByTheirOwnProgressArePreemptedOnlyOnRequest) {
  EXPECT_FALSE(IsPreempted(kScan));
  EXPECT_TRUE(IsPreempted(kScan, true));
}

TEST(Loops, ArePreemptedWhereAnAddressCanComeBack) {
  EXPECT_TRUE(IsPreempted({0x20, 0, 0x41, 1, 0x6a, 0x41, 7, 0x71, 0x22, 0, 0x2d, 0, 0, 0x0d, 0}))
      << "an index that wraps";
  EXPECT_TRUE(IsPreempted({0x20, 0, 0x28, 2, 0, 0x22, 0, 0x0d, 0})) << "a list";
  EXPECT_TRUE(IsPreempted({0x20, 0, 0x20, 1, 0x6a, 0x22, 0, 0x2d, 0, 0, 0x0d, 0}))
      << "a stride that may be zero";
}

TEST(Loops, ThatCountArePreemptedOnlyIfMemoryCanEndThem) {
  const auto counted = [](Bytes body) {
    body.insert(body.end(), {0x20, 0, 0x41, 1, 0x6a, 0x22, 0, 0x41, 60, 0x48, 0x0d, 0});
    return body;
  };
  EXPECT_FALSE(IsPreempted(counted({0x20, 1, 0x28, 2, 0, 0x21, 1})));
  EXPECT_FALSE(IsPreempted(counted({0x02, 0x40, 0x20, 1, 0x28, 2, 0, 0x0d, 0, 0x0b})));
  EXPECT_TRUE(IsPreempted(counted({0x20, 1, 0x28, 2, 0, 0x0d, 1})));
  EXPECT_TRUE(IsPreempted(counted({0x02, 0x40, 0x20, 1, 0x28, 2, 0, 0x0d, 0, 0x0f, 0x0b})));
}

TEST(Loops, OfInterpretersArePreempted) {
  Bytes dispatch = {0x10, 0, 0x20, 0, 0x0e, 40};
  dispatch.resize(dispatch.size() + 41);
  EXPECT_TRUE(IsPreempted(dispatch));
}

TEST(Loops, AreNotPreemptedInOtherFunctions) {
  EXPECT_FALSE(WithPreemptedLoops(WithLoop(kPoll), {0, {}}, true));
}

TEST(Loops, KeepTheirOffsetsForDebugInformation) {
  const std::optional<std::string> module =
      WithPreemptedLoops(WithLoop(kPoll, true), {0, {1}}, false);
  // The load has become a call of function 3 and a nop.
  std::string body;
  Append(body, {12, 0, 0x03, 0x40, 0x20, 0, 0x10, 3, 1, 0x0d, 0, 0x0b, 0x0b});
  EXPECT_NE(module.value_or("").find(body), std::string::npos);
}

TEST(Loops, WithoutRoomForACallMoveCodeOnlyIfThatIsAllowed) {
  const std::string module = WithLoop({0x20, 0, 0x21, 1, 0x0c, 0}, true);
  EXPECT_FALSE(WithPreemptedLoops(module, {0, {1}}, false));
  EXPECT_NE(WithPreemptedLoops(module, {0, {1}}, false, true).value_or("").find("backtab:origins"),
            std::string::npos);
}

TEST(Loops, ThatCanWaitMoveCodeIfTheyHaveNoRoom) {
  // The only load is in the inner loop, which gets no point.
  Bytes nested = {0x03, 0x40};
  nested.insert(nested.end(), kScan.begin(), kScan.end());
  nested.insert(nested.end(), {0x0b, 0x0c, 0});
  const std::string module = WithLoop(nested, true);
  EXPECT_NE(WithPreemptedLoops(module, {0, {1}}, false).value_or("").find("backtab:origins"),
            std::string::npos);
}

}  // namespace
}  // namespace backtab
