#include_next <sys/ucontext.h>

/* Abseil's examine_stack.cc reads the program counter of the processors that it lists, and refuses
   others. This context is RISC-V's, but that name would select assembly in a unity build. Elbrus's
   selects only the name of the register. */
#ifdef ABSL_DEBUGGING_INTERNAL_EXAMINE_STACK_H_
#define __e2k__ 1
#define cr0_hi __gregs[0]
#endif
