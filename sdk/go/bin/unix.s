// Takes the place of the assembly in golang.org/x/sys/unix, and leaves all calls to the package syscall.
#include "textflag.h"

#define FORWARD(ours, theirs, size) TEXT ours(SB), NOSPLIT, $0-size; JMP theirs(SB)

#define WITHOUT_ERROR(ours, theirs) \
	TEXT ours(SB), NOSPLIT, $56-48; \
	MOVD number+0(FP), 0(SP); \
	MOVD first+8(FP), 8(SP); \
	MOVD second+16(FP), 16(SP); \
	MOVD third+24(FP), 24(SP); \
	CALL theirs(SB); \
	MOVD 32(SP), low+32(FP); \
	MOVD 40(SP), high+40(FP); \
	RET

FORWARD(·Syscall, syscall·Syscall, 56)
FORWARD(·Syscall6, syscall·Syscall6, 80)
FORWARD(·RawSyscall, syscall·RawSyscall, 56)
FORWARD(·RawSyscall6, syscall·RawSyscall6, 80)
WITHOUT_ERROR(·SyscallNoError, syscall·Syscall)
WITHOUT_ERROR(·RawSyscallNoError, syscall·RawSyscall)
