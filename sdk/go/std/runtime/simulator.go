// Stalls and stacks of goroutines for the simulator. shim/src/sim/go is the other end.

package runtime

import (
	"internal/abi"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// The places of the simulator's functions in the table.
const pointSlot, frameSlot = 2, 3

//go:noescape
func callSimulator(slot uintptr, record unsafe.Pointer) bool

// Some values of GoEvent in sdk/rewrite/go_switches.h.
const eventWrite, eventLock, eventYield, eventGo, eventStart, eventThread = 1, 8, 10, 11, 12, 14
const eventStall, eventBits = 15, 5

var (
	siteReports  [1 << 16]uint8 // by a hash of the site and the goroutine
	stalledCount int
)

//go:nosplit
func atSwitchPoint(site, address uintptr) {
	gp, event := getg(), site%(1<<eventBits)
	if event <= eventWrite && isOnStack(gp, address) {
		return
	}
	if event < eventLock {
		// Frequent visits are sampled as in sdk/kernel/gate/access_points.cc.
		count := &siteReports[uint32(site*0x85eb+uintptr(gp.goid))*0x9e3779b1>>16]
		if *count < 64 || cheaprand()>>(31-(*count-64)/16) == 0 {
			*count = min(*count, 254) + 1
		} else if event > eventWrite && cheaprandn(1000) == 0 {
			site = eventYield // It may be spinning until a stall ends.
		} else {
			return
		}
	}
	systemstack(func() { offerSwitch(gp, site, address) })
}

//go:nosplit
func isOnStack(gp *g, address uintptr) bool { return gp.stack.lo <= address && address < gp.stack.hi }

// shareProcessor follows a whole time slice. That takes almost no virtual time, so the monitor would
// let a goroutine spin for seconds while the one that it waits for has no processor.
func shareProcessor(gp *g) {
	if pp := gp.m.p.ptr(); pp != nil && !(runqempty(pp) && sched.runq.empty()) && cheaprandn(8) == 0 {
		gp.preempt, gp.stackguard0 = true, stackPreempt
	}
}

func reportPoint(gp *g, site, address uintptr) bool {
	record := [3]uint32{uint32(site), uint32(address), uint32(gp.goid)}
	return callSimulator(pointSlot, unsafe.Pointer(&record))
}

func offerSwitch(gp *g, site, address uintptr) {
	mp := gp.m
	switch site % (1 << eventBits) {
	case eventThread:
		// No goroutine can stall during a collection, so none may pass its points then.
		debug.gcstoptheworld = 1
		reportPoint(gp, site, 0)
		return
	case eventStart:
		if gp = mp.curg; gp.sched.pc != gp.startpc || gp.goid == 1 || isSystemGoroutine(gp, true) {
			return
		}
		site = gp.startpc>>16<<eventBits | 1<<30 | eventStart
	case eventGo:
		address = uintptr(sched.goidgen.Load())
	}
	initializesPackages := gp.goid == 1 && mp.lockedInt > 0
	if gp == mp.curg && readgstatus(gp) == _Grunning && mp.p != 0 && canPreemptM(mp) && !initializesPackages &&
		gcphase == _GCoff && (stalledCount > 0 || worldsema > 0) && !traceEnabled() && reportPoint(gp, site, address) {
		stall(gp, mp)
	}
}

// stall gives the processor away, but keeps the thread, on whose stack the engine has the registers.
// The collector could not see those, so the world must not stop meanwhile.
func stall(gp *g, mp *m) {
	if stalledCount++; stalledCount == 1 {
		worldsema--
	}
	casgstatus(gp, _Grunning, _Grunnable)
	handoffp(releasep())
	reportPoint(gp, eventStall, 0)
	linux.Kernel(linux.K_end_turn, 0, 0, 0, 0, 0, 0)

	lockedG, lockedM := mp.lockedg, gp.lockedm
	mp.lockedg.set(gp)
	gp.lockedm.set(mp)
	lock(&sched.lock)
	if sched.sysmonwait.Load() {
		sched.sysmonwait.Store(false)
		notewakeup(&sched.sysmonnote)
	}
	if pp, _ := pidleget(0); pp != nil {
		unlock(&sched.lock)
		acquirep(pp)
	} else {
		globrunqputhead(gp)
		unlock(&sched.lock)
		stoplockedm()
	}
	mp.lockedg, gp.lockedm = lockedG, lockedM
	casgstatus(gp, _Grunnable, _Grunning)
	if stalledCount--; stalledCount == 0 {
		semrelease(&worldsema)
	}
}

type frameRecord struct {
	goroutine, line       uint64
	state, function, file string
}

// listGoroutines takes the stack pointers of the last threads to run and to trap. It changes nothing.
//
//go:nowritebarrierrec
func listGoroutines(lastSP, trappedSP uintptr) {
	panicking.Add(1) // A wrong program counter is then no fatal error.
	for _, gp := range allgs {
		status := readgstatus(gp) &^ _Gscan
		if status == _Gdead || isSystemGoroutine(gp, false) {
			continue
		}
		record := frameRecord{goroutine: gp.goid, state: gStatusStrings[status]}
		if status == _Gwaiting {
			record.state = gp.waitreason.String()
		}
		var pcs [64]uintptr
		count := stackOf(gp, lastSP, trappedSP, pcs[:])
		if count == 1 { // Before it has started, its go statement is all there is to show.
			pcs[0] = gp.gopc
		}
		for _, pc := range pcs[:count] {
			inlined, frame := newInlineUnwinder(findfunc(pc-1), pc-1)
			file, line := inlined.fileLine(frame)
			record.function, record.file, record.line = inlined.srcFunc(frame).name(), file, uint64(line)
			callSimulator(frameSlot, unsafe.Pointer(&record))
		}
	}
	panicking.Add(-1)
}

func stackOf(gp *g, sp, trappedSP uintptr, pcs []uintptr) int {
	walk := func(pc, sp uintptr, flags unwindFlags) int {
		var frames unwinder
		frames.initAt(pc, sp, 0, gp, flags|unwindSilentErrors)
		return tracebackPCs(&frames, 0, pcs)
	}
	// enterKernel keeps the stack pointer in this field, which has no other use on WebAssembly.
	if isOnStack(gp, gp.stackguard1) {
		return walk(0, gp.stackguard1, 0)
	}
	if gp.m != nil && isOnStack(gp.m.gsignal, gp.m.gsignal.stackguard1) {
		if trap := (*[3]uintptr)(unsafe.Pointer(gp.m.gsignal.stack.hi - 40)); trap[0] == addressOf(gp) {
			return walk(trap[1], trap[2], unwindTrap)
		}
	}
	// The engine has stopped it at an unknown place, so this looks for the first return address.
	if !isOnStack(gp, sp) {
		sp = trappedSP
	}
	for ; readgstatus(gp) == _Grunning && isOnStack(gp, sp); sp += 8 {
		n := walk(0, sp, 0)
		if n == len(pcs) || n > 0 && findfunc(pcs[n-1]).funcID == abi.FuncID_goexit {
			return n
		}
	}
	return walk(^uintptr(0), ^uintptr(0), 0)
}
