package syscall

import "internal/runtime/syscall/linux"

// For vfork.s.
const callCloneProcess, callClone, noSuchCall = linux.K_clone_process, SYS_CLONE, ENOSYS

//go:nosplit
func rawSyscallNoError(number, a, b, c uintptr) (r1, r2 uintptr) {
	r1, r2, _ = linux.Syscall6(number, a, b, c, 0, 0, 0)
	return
}
