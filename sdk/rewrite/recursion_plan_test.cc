// Which calls get checks. sdk/tests/traps.test.ts runs them.

#include "recursion_plan.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace backtab {
namespace {

using enum CallKind;

// Node 0 is a type. Each of the others is in the table, and makes a call of that type.
CallGraph Interpreter(std::size_t functions) {
  CallGraph graph(1);
  for (std::size_t function = 1; function <= functions; ++function) {
    graph[0].calls.push_back({kTableEntry, function});
    graph.push_back({.calls = {{kIndirect, 0}}, .engine_frame = 128});
  }
  return graph;
}

std::ptrdiff_t ChecksOf(const CallGraph& graph, CallKind kind) {
  return std::ranges::count(PlanDepthChecks(graph, true), kind,
                            [](const DepthCheck& check) { return check.call.kind; });
}

TEST(DepthChecks, AreAtTheEntriesOfARareTypeAndAtTheCallsOfACommonOne) {
  EXPECT_EQ(ChecksOf(Interpreter(5), kTableEntry), 5);
  EXPECT_EQ(ChecksOf(Interpreter(5), kIndirect), 0);
  EXPECT_EQ(ChecksOf(Interpreter(100), kTableEntry), 0);
  EXPECT_EQ(ChecksOf(Interpreter(100), kIndirect), 100);
}

TEST(DepthChecks, AreAtAllEntriesUnlessCallsMayBeChecked) {
  const std::vector<DepthCheck> checks = PlanDepthChecks(Interpreter(100), false);
  ASSERT_EQ(checks.size(), 100U);
  for (const DepthCheck& check : checks) EXPECT_EQ(check.call.kind, kTableEntry);
}

TEST(DepthChecks, IgnoreEntriesThatCannotRecurse) {
  CallGraph graph = Interpreter(100);
  for (std::size_t function = 2; function <= 100; ++function) graph[function].calls.clear();
  EXPECT_EQ(ChecksOf(graph, kTableEntry), 1);
  EXPECT_EQ(ChecksOf(graph, kIndirect), 0);
}

TEST(DepthChecks, OfACommonTypePayForItsLargestUncheckedEntry) {
  CallGraph graph = Interpreter(100);
  graph[1].engine_frame = 800;
  graph[2].engine_frame = 80'000;
  EXPECT_EQ(ChecksOf(graph, kTableEntry), 1);
  for (const auto& [call, bytes] : PlanDepthChecks(graph, true)) {
    // The call has already paid a part of the large frame.
    const std::int64_t frame = call.kind == kIndirect ? 800 : 80'000 - 800;
    EXPECT_GE(bytes * kEngineBytesPerByte, frame);
    EXPECT_LT(bytes * kEngineBytesPerByte, 2 * frame);
  }
}

TEST(DepthChecks, OfCallsOutOfAChainOfTailCallsPayForTheCaller) {
  CallGraph graph = Interpreter(5);
  graph[1].calls.push_back({kTail, 0});
  graph[1].engine_frame = 80'000;
  EXPECT_EQ(ChecksOf(graph, kTail), 0);
  EXPECT_EQ(ChecksOf(graph, kTableEntry), 4);
  EXPECT_EQ(ChecksOf(graph, kIndirect), 1);
  for (const auto& [call, bytes] : PlanDepthChecks(graph, true)) {
    const std::int64_t frame = call.kind == kIndirect ? 80'000 : 128;
    EXPECT_GE(bytes * kEngineBytesPerByte, frame);
    EXPECT_LT(bytes * kEngineBytesPerByte, 2 * frame);
  }
}

}  // namespace
}  // namespace backtab
