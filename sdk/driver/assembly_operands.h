// Lets empty inline assembly take a constant "in a register or in memory", as the DoNotOptimize of
// benchmarks does.
//
// LLVM prefers memory and puts the constant into a constant pool. WebAssembly has none, so LLVM
// crashes. Such an operand now has to be in a register.

#ifndef BACKTAB_SDK_DRIVER_ASSEMBLY_OPERANDS_H_
#define BACKTAB_SDK_DRIVER_ASSEMBLY_OPERANDS_H_

#include <string>

namespace backtab {

// `module` is the front end's textual IR.
std::string WithOperandsInRegisters(std::string module);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_ASSEMBLY_OPERANDS_H_
