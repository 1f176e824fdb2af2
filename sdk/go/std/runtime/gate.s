// Entering and leaving the program. sdk/rewrite/go_module.cc calls some of these functions by name.
// Those that end in Return have no return address on Go's stack, and give their result to the engine.

#include "go_asm.h"
#include "textflag.h"

// The base of each thread, with SP and g set. It resumes at the address below SP.
TEXT _rt0_wasm_wasip1(SB), NOSPLIT, $0
	Get g
	I64Eqz
	If
		MOVD $·firstStack+const_firstStackSize(SB), SP
		MOVD $·g0(SB), g
		MOVD $·m0(SB), g_m(g)
		CALLNORESUME ·startProcess(SB)
		I32Const $0
		Call ·rt0_go(SB)
		Drop
	End
	Call wasm_pc_f_loop(SB)
	// Keeps the linker from dropping them.
	MOVD $·imageLayout(SB), RET0
	MOVD $·stopInLoop(SB), RET0
	MOVD $·switchPoint(SB), RET0
	UNDEF

// A struct ImageLayout of sdk/kernel/gate/interface.h. Its stack is a page that Go leaves unused.
GLOBL ·layoutWords(SB), NOPTR, $32

TEXT ·imageLayout(SB), NOSPLIT, $0
	MOVD $·layoutWords(SB), R0
	MOVW $1, 0(R0)
	MOVW $8192, 8(R0)
	MOVW $4096, 16(R0)
	MOVW $·rodata(SB), 20(R0)
	MOVW $·epclntab(SB), 24(R0)
	MOVW $·end(SB), 28(R0)
	Get R0
	I32WrapI64
	Return

// Calls handleTrap on the signal stack, with the program counter in RET0 and the kind in RET1.
// A thread has no such stack while it starts or ends, and its procid is then 0.
TEXT ·trap(SB), NOSPLIT|TOPFRAME, $0
	MOVD g, R0
	MOVD SP, R1
	MOVD CTXT, R2
	MOVD g_m(g), R3
	I64Load m_procid(R3)
	I64Eqz
	I64Load m_gsignal(R3)
	Get R0
	I64Eq
	I32Or
	Not
	If
		MOVD m_gsignal(R3), g
		MOVD (g_stack+stack_hi)(g), SP
	End
	MOVD $-40(SP), SP
	MOVD R0, 0(SP)
	MOVD RET0, 8(SP)
	MOVD R1, 16(SP)
	MOVD RET1, 24(SP)
	CALLNORESUME ·handleTrap(SB)
	I32Load 32(SP)
	MOVD R0, g
	MOVD R1, SP
	MOVD R2, CTXT
	Return

#define SYSTEM_CALL(name, kind) \
TEXT name(SB), NOSPLIT, $0; \
	MOVD $name(SB), RET0; \
	MOVD $kind, RET1; \
	I32Const $0; \
	Call ·trap(SB); \
	Drop; \
	RET

SYSTEM_CALL(·linuxCall, const_trapLinuxCall)
SYSTEM_CALL(·kernel, const_trapKernelCall)

// The point has pushed its address and 16 registers, which become the frame of asyncPreempt. Its
// locals must survive, so the scheduler unwinds the engine's stack only to a second loop.
TEXT ·stopInLoop(SB), NOSPLIT, $0
	MOVD CTXT, R0
	MOVD $128(SP), SP
	I32Const $0
	Call ·asyncPreempt(SB)
	Call wasm_pc_f_loop(SB)
	MOVD R0, CTXT
	Return

// The collector scans the frames of this function and of its caller conservatively.
TEXT ·asyncPreempt(SB), NOSPLIT, $128-0
	CALL ·preemptOnThread(SB)
	I32Const $1
	Set PAUSE
	RET

// The kernel only stores their addresses; see deliverSignals.
TEXT ·sigtramp(SB), NOSPLIT, $0
	UNDEF

TEXT ·cgoSigtramp(SB), NOSPLIT, $0
	UNDEF
