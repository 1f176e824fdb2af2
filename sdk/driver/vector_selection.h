// Keeps LLVM from choosing wrong instructions for two operations on vectors.
//
// It puts the bits of a comparison of 32 or 64 lanes together wrongly. The driver does that itself,
// from parts of 16 lanes.
//
// For `a <= b ? a : b` it takes `pmin`, which yields the other zero if both are zeros. A fence,
// which needs no instruction, hides that the compared value is also the chosen one.

#ifndef BACKTAB_SDK_DRIVER_VECTOR_SELECTION_H_
#define BACKTAB_SDK_DRIVER_VECTOR_SELECTION_H_

#include <string>
#include <string_view>

namespace backtab {

// Whether optimizing this textual IR can produce the first operation, and the second.
bool MayGetWideMask(std::string_view module);
bool MayGetMinimum(std::string_view module);

// Whether WebAssembly code has the bytes of an instruction that LLVM uses for them.
bool MayHaveWideMask(std::string_view code);
bool MayHaveMinimum(std::string_view code);

// `module` is lowered, textual IR.
std::string WithSafeVectorOperations(std::string_view module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_VECTOR_SELECTION_H_
