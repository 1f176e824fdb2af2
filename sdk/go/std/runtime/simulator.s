// The entries of simulator.go, which sdk/rewrite/go_module.cc calls by name.

#include "go_asm.h"
#include "textflag.h"

// Takes the site in RET0 and its address in RET1.
TEXT ·switchPoint(SB), NOSPLIT, $16-0
	MOVD CTXT, R0
	MOVD RET0, 0(SP)
	MOVD RET1, 8(SP)
	CALLNORESUME ·atSwitchPoint(SB)
	MOVD R0, CTXT
	// Keeps the linker from dropping them.
	MOVD $·inspect(SB), RET0
	MOVD $·processID(SB), RET0
	RET

TEXT ·callSimulator(SB), NOSPLIT, $0-17
	Get SP
	I32Load record+8(FP)
	I32Load slot+0(FP)
	CallIndirect $0
	I32Store8 ret+16(FP)
	RET

TEXT ·processID(SB), NOSPLIT, $0
	MOVD $·m0(SB), R0
	I32Load m_procid(R0)
	Return

GLOBL ·inspectorStack(SB), NOPTR, $8192
GLOBL ·inspectorG(SB), NOPTR, $g__size
GLOBL ·inspectorM(SB), NOPTR, $m__size

// Can be called at any moment, so it has a thread's structures of its own.
TEXT ·inspect(SB), NOSPLIT, $0
	MOVD g, R0
	MOVD SP, R1
	MOVD CTXT, R2
	MOVD $·inspectorG(SB), g
	MOVD $·inspectorM(SB), g_m(g)
	MOVD $·inspectorStack+8176(SB), SP
	MOVD R1, 0(SP)
	MOVD RET3, 8(SP)
	CALLNORESUME ·listGoroutines(SB)
	MOVD R0, g
	MOVD R1, SP
	MOVD R2, CTXT
	I32Const $0
	Return
