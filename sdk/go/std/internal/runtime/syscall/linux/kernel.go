// The entry to the shared kernel, whose calls are those of 32-bit RISC-V. A constant K_name is the
// number of its call "name"; builder/go/overlay.ts defines those that are used.

package linux

// Restart is the result of a call that must start again after the thread's signal handlers.
const Restart = -512

// WantsDelivery says whether the last call has asked for the thread's signal handlers to run.
// Threads switch only in the kernel, so one variable serves them all.
var WantsDelivery bool

// Calls counts the calls of all threads.
var Calls uint32

// sdk/rewrite/go_module.cc writes its body.
func enterKernel(a, b, c, d, e, f, number uintptr) uint64

// Kernel makes a call with the lower halves of its arguments, and returns a result or a negative
// errno.
//
//go:nosplit
func Kernel(number, a, b, c, d, e, f uintptr) int {
	Calls++
	answer := enterKernel(a, b, c, d, e, f, number)
	WantsDelivery = answer>>32&1 != 0
	if uint32(answer) > 1<<32-4096 {
		return int(int32(answer))
	}
	return int(uint32(answer))
}
