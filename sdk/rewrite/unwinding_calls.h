// Finds the calls that may return because the stack is being unwound; see continuations.h.

#ifndef BACKTAB_SDK_REWRITE_UNWINDING_CALLS_H_
#define BACKTAB_SDK_REWRITE_UNWINDING_CALLS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

namespace backtab {

enum class UnwindRole : std::uint8_t {
  kNone,     // is never on the stack during unwinding
  kUnwinds,  // may return to its caller during unwinding
  kBarrier,  // turns unwinding around, so that the capture fails
  kBase,     // ends unwinding by itself
};

struct UnwindingCalls {
  std::vector<UnwindRole> functions;  // by function index
  std::vector<UnwindRole> types;      // by type index, for indirect calls
};

struct UnwindBounds {
  std::uint64_t source;                 // the function that starts unwinding
  std::vector<std::uint64_t> barriers;  // these get that role if they can reach the source
  std::vector<std::uint64_t> bases;
  std::set<std::uint64_t> excluded = {};  // known never to be on the stack during unwinding
};

// An indirect call unwinds if a function of its type in a table does. A function that only the host
// can call becomes a barrier, too. Returns nothing for a module that is not understood.
std::optional<UnwindingCalls> FindUnwindingCalls(std::string_view module,
                                                 const UnwindBounds& bounds);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_UNWINDING_CALLS_H_
