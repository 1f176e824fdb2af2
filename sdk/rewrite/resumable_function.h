// Writes a function that can save its frame and be resumed; see continuations.h.
//
// WebAssembly cannot jump into a block, but a block without operands can begin earlier. All blocks
// around a resume point therefore begin at the start of their scope, which is the function or the
// nearest `loop` or `try_table`. From there, one branch reaches each resume point and nested scope:
//
//   block $save
//     block $b  block $a
//       if (cursor) { restore locals and index; call resume; br_table index $a $b }
//       …  call f
//     end $a    if (cursor) br $save with index 0
//       …  call g
//     end $b    if (cursor) br $save with index 1
//     …  return
//   end $save
//   save locals and index; return
//
// A loop saves and restores the locals that it sets, and leaves the rest to its surroundings. What
// does not change in a loop is then still invariant for the engine's compiler, and a temporary does
// not become live all around the loop.
//
// The main function of an interpreter is written twice. Calls enter the version that only saves.

#ifndef BACKTAB_SDK_REWRITE_RESUMABLE_FUNCTION_H_
#define BACKTAB_SDK_REWRITE_RESUMABLE_FUNCTION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "code_origins.h"
#include "function_code.h"
#include "unwind_helpers.h"

namespace backtab {

struct RewrittenFunction {
  std::string body;
  std::vector<CodeOrigin> origins;  // offsets in the old module
  // The offsets of the branches that are taken only while rewinding.
  std::vector<std::uint32_t> rare_branches;
};

// `code` must have a resume point. If it is not resumable, this writes a barrier. With
// `has_origins`, each call is also resumed by an instruction of its own, which has the call's
// origin.
RewrittenFunction WriteResumable(FunctionCode code, std::uint64_t function, bool has_origins,
                                 UnwindHelpers& helpers);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_RESUMABLE_FUNCTION_H_
