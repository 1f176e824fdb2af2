// What the rewrite decides. sdk/tests/continuations.test.ts runs the code that it writes.

#include <gtest/gtest.h>

#include "code_origins.h"
#include "function_code.h"
#include "module_testing.h"
#include "resume_plan.h"
#include "unwinding_calls.h"

namespace backtab {
namespace {

using Locals = std::vector<std::uint32_t>;

TEST(UnwindingCalls, AreFollowedThroughTheTableAndEndAtBarriersAndBases) {
  std::string module = EmptyModule();
  AppendSection(module, 1, {2, 0x60, 0, 0, 0x60, 1, 0x7f, 0});
  AppendSection(module, 3, {9, 0, 0, 0, 0, 0, 0, 0, 0, 0});
  AppendSection(module, 9, {1, 0, 0x41, 1, 0x0b, 1, 1});
  AppendSection(module, 10,
                Bodies({{0, 0x0b},                                // the source
                        {0, 0x10, 0, 0x0b},                       // in the table
                        {0, 0x41, 1, 0x11, 0, 0, 0x0b},           // calls a pointer of that type
                        {0, 0x41, 1, 0x41, 1, 0x11, 1, 0, 0x0b},  // and one of another
                        {0, 0x12, 2, 0x0b},                       // the barrier
                        {0, 0x10, 2, 0x0b},                       // the base
                        {0, 0x10, 3, 0x10, 4, 0x10, 5, 0x0b},
                        {0, 0x10, 2, 0x10, 7, 0x0b},  // called only by the host and itself
                        {0, 0x0b}}));
  const UnwindingCalls calls =
      FindUnwindingCalls(module, {0, {4, 8}, {5}}).value_or(UnwindingCalls{});
  using enum UnwindRole;
  EXPECT_EQ(calls.functions, (std::vector{kUnwinds, kUnwinds, kUnwinds, kNone, kBarrier, kBase,
                                          kNone, kBarrier, kNone}));
  EXPECT_EQ(calls.types, (std::vector{kUnwinds, kNone}));
}

// Decodes a function with four i32 locals. It can call itself, which unwinds.
FunctionCode Decoded(Bytes body, bool keeps_frames = true) {
  std::string bytes = {1, 4, kI32};
  body.push_back(kEnd);
  Append(bytes, body);
  const std::vector<Signature> types(1);
  const std::vector<std::uint64_t> function_types = {0};
  const UnwindingCalls calls = {{UnwindRole::kUnwinds}, {UnwindRole::kNone}};
  return ReadFunctionCode({bytes, types, function_types, {}, calls, keeps_frames}, 0, 0,
                          bytes.size());
}

ResumePlan PlanOf(const Bytes& body) { return PlanResuming(Decoded(body), false); }

TEST(ResumePlan, SavesOnlyLiveLocals) {
  // Local 0 is read before the call, 1 after it, and 2 is set before it is read.
  const Bytes body = {0x20, 0, 0x1a, 0x10, 0, 0x20, 1, 0x21, 2, 0x20, 2, 0x1a};
  EXPECT_EQ(PlanOf(body).scopes[0].saved, Locals{1});
}

TEST(ResumePlan, SavesWhatOnlyAHandlerReads) {
  const Bytes body = {0x02, 0x40, 0x1f, 0x40, 1, 2, 0, 0x10, 0, 0x0b, 0x0f, 0x0b, 0x20, 3, 0x1a};
  EXPECT_EQ(PlanOf(body).scopes[0].saved, Locals{3});
}

TEST(ResumePlan, SavesAnOperandThatWaitsBelowACall) {
  EXPECT_EQ(PlanOf({0x41, 7, 0x10, 0, 0x1a}).scopes[0].saved, Locals{4});
}

TEST(ResumePlan, LeavesInvariantsOutsideOfALoopAndClearsItsTemporaries) {
  // loop { 2 = 0; 1 = 1; call; } while (2)
  const ResumePlan plan =
      PlanOf({0x03, 0x40, 0x20, 0, 0x21, 2, 0x20, 1, 0x21, 1, 0x10, 0, 0x20, 2, 0x0d, 0, 0x0b});
  ASSERT_EQ(plan.scopes.size(), 2U);
  EXPECT_EQ(plan.scopes[0].saved, Locals{0});
  EXPECT_EQ(plan.scopes[1].saved, (Locals{1, 2}));
  EXPECT_EQ(plan.scopes[1].cleared, Locals{2});
}

TEST(FunctionCode, HasNoResumePointWhereTheFunctionOnlyReturns) {
  EXPECT_FALSE(Decoded({0x10, 0}, false).labels[0].has_resume_point);
  EXPECT_TRUE(Decoded({0x10, 0}, true).labels[0].has_resume_point) << "for stack traces";
  EXPECT_TRUE(Decoded({0x1f, 0x40, 1, 2, 0, 0x10, 0, 0x0b}, false).labels[0].has_resume_point)
      << "has a handler";
}

TEST(FunctionCode, IsABarrierWithAnInstructionOfUnknownEffect) {
  EXPECT_TRUE(Decoded({0x10, 0}).is_resumable);
  EXPECT_FALSE(Decoded({0x41, 0, 0x25, 0, 0x1a, 0x10, 0}).is_resumable);
}

TEST(OriginsWriter, CombinesTheMovesOfTwoPasses) {
  OriginsWriter first(std::nullopt);
  first.AddFunction(0, 20, {{0, 0}, {8, 5}});
  EXPECT_EQ(first.contents(), (std::string{4, 0, 20, 8, 5}));
  OriginsWriter second(first.contents());
  second.AddFunction(0, 99, {{0, 0}, {4, 2}});
  second.AddFunction(1, 120, {{0, 0}});  // added by the first pass
  EXPECT_EQ(second.contents(), (std::string{6, 0, 20, 4, 2, 6, 3, 0}));
}

}  // namespace
}  // namespace backtab
