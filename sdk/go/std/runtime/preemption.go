// Threads switch only in the kernel, so a busy one goes there from the points that
// sdk/rewrite/go_code.cc inserts. The rest is Go's own scheduler.

package runtime

import "internal/runtime/syscall/linux"

// The budget between two checks of the clock. It shrinks while checks come late.
const leastBudget, mostBudget = 64, 32768

var pointBudget uintptr = mostBudget

// atPoint returns the next budget, or 0 to stop the goroutine in its loop.
func atPoint(gp *g, pc, sp, kind uintptr) uintptr {
	if gp != gp.m.curg {
		return pointBudget
	}
	// Each goroutine that is stopped in a loop keeps a thread.
	const mostThreads = 4096
	if kind == trapInLoop && wantAsyncPreempt(gp) && debug.asyncpreemptoff == 0 && mcount() < mostThreads {
		if isSafe, _ := isAsyncSafePoint(gp, pc, sp-preemptOnThreadStack, 0); isSafe {
			return 0
		}
	}
	limitRecursion(gp, gp.stack.hi-sp)
	const turnGoesOn, checkOverdue = 0, 2
	state := linux.Kernel(linux.K_is_turn_over, 0, 0, 0, 0, 0, 0)
	if state == checkOverdue {
		pointBudget = max(pointBudget/8, leastBudget)
	} else {
		pointBudget = min(pointBudget*2, mostBudget)
	}
	if state != turnGoesOn {
		if linux.Kernel(linux.K_end_turn, 0, 0, 0, 0, 0, 0); linux.WantsDelivery {
			deliverSignals(gp, pc, sp)
		}
		shareProcessor(gp)
	}
	// A varying budget does not always run out at the same one of a loop's points.
	return pointBudget - uintptr(linux.Calls%32)
}

// The engine's stack is much smaller than a goroutine's can get, and a preemption empties it.
func limitRecursion(gp *g, depth uintptr) {
	// A signal stack is never resumed, so its registers can hold the least depth since then.
	last := &gp.m.gsignal.sched
	if last.g.ptr() != gp {
		last.g.set(gp)
		last.lr = 0
	}
	last.lr = min(last.lr, depth)
	if depth-last.lr > 16<<10 && gp.stackguard0 == gp.stack.lo+stackGuard {
		last.lr, gp.stackguard0 = depth, stackPreempt
	}
}

const preemptOnThreadStack = 32

// The goroutine's registers are on the engine's stack, so it must resume on the same thread.
//
//go:nosplit
func preemptOnThread() {
	lockOSThread()
	asyncPreempt2()
	unlockOSThread()
}

// The next point finds the request without a signal.
func preemptM(*m)               {}
func doSigPreempt(*g, *sigctxt) {}

var quietTurns uint32

// sysmonPause replaces the monitor's sleeps of some microseconds, for which a browser has no timer.
// By staying runnable, it gets a turn as soon as another thread blocks or has used its time slice.
func sysmonPause() {
	if sched.npidle.Load() == gomaxprocs && debug.schedtrace <= 0 && timeSleepUntil() > nanotime() {
		quietTurns = 0
		return
	}
	calls := linux.Calls + 1
	if osyield(); linux.Calls != calls {
		quietTurns = 0
	} else if quietTurns++; quietTurns > 2 { // It takes two looks to take a processor away.
		usleep(min(quietTurns-2, 10) * 1000)
	}
}

// No other thread runs while this one spins.
func internal_sync_runtime_canSpin(int) bool { return false }
