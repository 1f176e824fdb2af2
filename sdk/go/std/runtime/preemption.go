// Threads switch only in the kernel, so a busy one goes there from the points that
// sdk/rewrite/go_code.cc inserts. The rest is Go's own scheduler.

package runtime

import (
	"internal/abi"
	"internal/runtime/syscall/linux"
)

// The budget between two checks of the clock. It shrinks while checks come late.
const leastBudget, mostBudget = 64, 32768

var pointBudget uintptr = mostBudget

// Results of is_turn_over.
const turnGoesOn, checkOverdue = 0, 2

// atPoint returns the next budget, or 0 to stop the goroutine in its loop.
func atPoint(gp *g, pc, sp, kind uintptr) uintptr {
	if gp != gp.m.curg {
		return pointBudget
	}
	// Each goroutine that is stopped in a loop keeps a thread.
	const mostThreads = 4096
	if kind == trapInLoop && wantAsyncPreempt(gp) && debug.asyncpreemptoff == 0 && mcount() < mostThreads &&
		canStopInLoop(gp, pc, sp-preemptOnThreadStack) {
		return 0
	}
	// The engine's stack is much smaller than a goroutine's can get, and newstack empties it.
	if gp.stack.hi-sp > 8<<10 && gp.stackguard0 == gp.stack.lo+stackGuard {
		gp.stackguard0 = stackPreempt
	}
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

// The start of a loop is outside any write barrier, but may share its program counter with one. So
// the compiler's table can only tell whether all the rest of the function is unsafe.
func canStopInLoop(gp *g, pc, sp uintptr) bool {
	isSafe, _ := isAsyncSafePoint(gp, pc, sp, 0)
	f := findfunc(pc)
	if f.npcdata == 0 || pcdatastart(f, abi.PCDATA_UnsafePoint) == 0 {
		return isSafe
	}
	table, end, value := f.datap.pctab[pcdatastart(f, abi.PCDATA_UnsafePoint):], f.entry(), int32(0)
	for more := true; more && !isSafe; {
		if table, more = step(table, &end, &value, end == f.entry()); end > pc {
			isSafe, _ = isAsyncSafePoint(gp, end-1, sp, 0)
		}
	}
	return isSafe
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

var schedulerPoints uint8

// The runtime has no points, and some of its loops wait for another thread by calling the scheduler.
func pointInScheduler() {
	if schedulerPoints++; schedulerPoints == 0 && linux.Kernel(linux.K_is_turn_over, 0, 0, 0, 0, 0, 0) != turnGoesOn {
		kernel4(linux.K_end_turn, 0, 0, 0, 0)
	}
}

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
