// What a thread does when it leaves its goroutine for a system call or at a preemption point.

package runtime

import (
	"internal/runtime/syscall/linux"
	"unsafe"
)

const (
	trapAtEntry = iota
	trapInLoop
	trapLinuxCall
	trapKernelCall
)

// kernel is like linux.Kernel, but also runs signal handlers.
func kernel(number, a, b, c, d, e, f uintptr) int

// linuxCall is linux.Syscall6.
func linuxCall(number, a, b, c, d, e, f uintptr) (r1, r2, errno uintptr)

// The stack of those two. kernel has only the first result.
type callFrame struct{ pc, number, a, b, c, d, e, f, r1, r2, errno uintptr }

//go:nowritebarrierrec
func handleTrap(gp *g, pc, sp, kind uintptr) (budget uintptr) {
	if kind <= trapInLoop {
		return atPoint(gp, pc, sp, kind)
	}
	call, result := (*callFrame)(unsafe.Pointer(sp)), linux.Restart
	// All of Go's handlers have SA_RESTART.
	for result == linux.Restart {
		linux.WantsDelivery = false
		if kind == trapKernelCall {
			result = linux.Kernel(call.number, call.a, call.b, call.c, call.d, call.e, call.f)
		} else {
			result = linux.Translate(call.number, call.a, call.b, call.c, call.d, call.e, call.f)
		}
		if linux.WantsDelivery {
			deliverSignals(gp, pc, sp)
		}
	}
	switch {
	case kind == trapKernelCall:
		call.r1 = uintptr(result)
	case result < 0 && result > -4096:
		call.r1, call.r2, call.errno = ^uintptr(0), 0, uintptr(-result)
	default:
		// On amd64, the register of the second result still has the third argument.
		call.r1, call.r2, call.errno = uintptr(result), call.c, 0
	}
	return 0
}

func deliverSignals(gp *g, pc, sp uintptr) {
	var (
		frame   [10]uint32 // a struct SignalFrame
		info    siginfo    // the runtime needs only the fields that both sizes of pointers share
		context ucontext
	)
	context.uc_mcontext.sc_regs.pc, context.uc_mcontext.sc_regs.sp = uint64(pc), uint64(sp)
	for gp.m.procid != 0 && linux.Kernel(linux.K_has_signal, 0, 0, 0, 0, 0, 0) != 0 {
		if linux.Kernel(linux.K_next_signal, addressOf(&frame), addressOf(&info), 0, 0, 0, 0) != 0 {
			signal := (*siginfo)(noescape(unsafe.Pointer(&info)))
			if number := uint32(info.si_signo); !sigfwdgo(number, signal, nil) {
				sighandler(number, signal, noescape(unsafe.Pointer(&context)), gp)
			}
			linux.Kernel(linux.K_end_signal, addressOf(&frame), 0, 0, 0, 0, 0)
		}
	}
}

// A signal that arrives as soon as it is unblocked must find the signal stack; see trap.
func minit() {
	getg().m.procid = uint64(gettid())
	minitSignalMask()
}

func unminitSignals() {}

// Without cgo, there are no earlier handlers.
func sigfwd(uintptr, uint32, *siginfo, unsafe.Pointer) {}

// The compiler calls this for a nil pointer.
func sigpanic() {
	if !canpanic() {
		throw("nil pointer in the runtime")
	}
	gp := getg()
	gp.sig, gp.sigcode0 = _SIGSEGV, _SEGV_MAPERR
	panicmem()
}
