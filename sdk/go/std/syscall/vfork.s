#include "go_asm.h"
#include "textflag.h"

// The child is a new thread of the engine, which resumes the caller as the scheduler resumes a
// goroutine. It overwrites this frame, so the parent keeps all that it needs in registers.
TEXT ·rawVforkSyscall(SB), NOSPLIT, $80-48
	MOVD $-const_noSuchCall, R0
	I64Load trap+0(FP)
	I64Const $const_callClone
	I64Eq
	If
		MOVD $0, r1+32(FP)
		MOVD $0, err+40(FP)
		// The stack pointer and the thread pointer of a struct ProcessArguments.
		MOVW $trap+0(FP), 72(SP)
		MOVW g, 76(SP)
		// A kernel without pidfds ignores the request for one.
		Get SP
		I64Load a1+8(FP)
		I64Const $~const_CLONE_PIDFD
		I64And
		I64Store $0
		MOVD $64(SP), 8(SP)
		MOVD $const_callCloneProcess, 48(SP)
		CALLNORESUME internal∕runtime∕syscall∕linux·enterKernel(SB)
		I64Load32S 56(SP)
		Set R0
	End
	MOVD R0, r1+32(FP)
	MOVD $0, R1
	Get R0
	I64Const $0
	I64LtS
	If
		I64Const $0
		Get R0
		I64Sub
		Set R1
	End
	MOVD R1, err+40(FP)
	RET
