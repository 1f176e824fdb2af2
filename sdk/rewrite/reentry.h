// Lets the main loop of an interpreter move to optimized code while it runs.
//
// V8 and SpiderMonkey start a function in unoptimized code, and only its later calls get the
// optimized code. An interpreter runs a whole script in one call. Its function therefore calls
// itself from time to time, by a tail call, and continues at the head of the loop:
//
//   block $before
//     if (reentering) { reentering = false; restore locals; br $before }
//     …
//   end $before
//   loop
//     if (counter runs out) { reentering = true; save locals; return_call self }
//     …
//
// Each `loop` and `try_table` around it is reached by such a branch, too. The frame in memory stays
// as it is, since both prologue and epilogue are skipped. The locals wait in globals, which all
// functions and threads share, because nothing runs between saving and restoring.

#ifndef BACKTAB_SDK_REWRITE_REENTRY_H_
#define BACKTAB_SDK_REWRITE_REENTRY_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace backtab {

struct ReentryOptions {
  std::set<std::uint64_t> allowed;  // the functions that may be changed
  // A preemption point calls a function that calls this one. Its counter is used, too (loops.h).
  std::optional<std::uint64_t> preempt = std::nullopt;
  // Whether a module with debug information may be changed.
  bool may_move_code = false;
};

struct Reentry {
  std::string module;
  // The global `reentering`. Both rare branches begin by setting it.
  std::uint64_t flag;
};

// Changes the loop around the largest switch of each function, if that switch has enough cases.
// Returns nothing for a module that has no such loop or is not understood.
std::optional<Reentry> WithReentry(std::string_view module, const ReentryOptions& options);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_REENTRY_H_
