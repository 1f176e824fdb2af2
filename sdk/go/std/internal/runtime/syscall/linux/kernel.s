#include "textflag.h"

TEXT ·enterKernel(SB), NOSPLIT, $0-64
	UNDEF

TEXT ·Syscall6(SB), NOSPLIT, $0-80
	JMP runtime·linuxCall(SB)

TEXT ·memoryPages(SB), NOSPLIT, $0-4
	Get SP
	CurrentMemory
	I32Store ret+0(FP)
	RET
