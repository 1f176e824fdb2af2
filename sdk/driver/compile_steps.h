// The one way in which the driver has clang generate code. The front end writes LLVM's IR, which
// the driver edits, and later steps compile that. Input that is IR already gets the later edits.
//
//   unoptimized   syscall_types.h       C that passes pointers to syscall()
//                 coverage.h            coverage with -fsimulation
//                 unprototyped_calls.h  calls without a prototype, and variadic functions
//                 assembly_operands.h   constants for inline assembly
//                 label_addresses.h     addresses of labels without a computed goto
//                 common_symbols.h      -fcommon
//                 named_sections.h      tables that the linker collects
//                 thread_local_calls.h  thread_local variables in handlers
//                 wrapping_indexes.h    loops that the vectorizer gets wrong
//                 coroutines.h, forced_inlining.h, sanitizers.h, large_functions.h
//   optimized     setjmp_cleanups.h, setjmp_accesses.h, coroutines.h, sanitizers.h
//   expanded      single_entry_loops.h  very large functions
//   lowered       tail_call_arguments.h, handler_loops.h, handler_phis.h, vector_selection.h
//
// clang stops at a later stage only if the unoptimized IR has the kind of code that is edited
// there, such as any `catch`.

#ifndef BACKTAB_SDK_DRIVER_COMPILE_STEPS_H_
#define BACKTAB_SDK_DRIVER_COMPILE_STEPS_H_

#include <string>
#include <string_view>

#include "../rewrite/passes.h"
#include "compile_job.h"
#include "jobs.h"

namespace backtab {

struct CompileResult {
  int status = 0;
  std::string messages;
};

// `directory` is for temporary files.
CompileResult CompileInSteps(CompileJob job, const PassSwitches& switches,
                             const std::string& directory, const JobRunner& run);

// Whether LLVM would generate wrong code from this lowered IR without an edit.
bool NeedsRepair(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COMPILE_STEPS_H_
