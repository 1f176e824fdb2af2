// The runtime's system calls, which are in assembly for other processors. The stack must not move
// while an address is a number.

package runtime

import (
	"internal/runtime/atomic"
	"internal/runtime/syscall/linux"
	"unsafe"
)

const firstStackSize = 64 << 10

var firstStack [firstStackSize/8 + 1]uint64

// startProcess widens the arguments, the environment and the auxiliary vector to 64 bits.
func startProcess() {
	g0.stack = stack{addressOf(&firstStack), addressOf(&firstStack) + firstStackSize}
	const ignored = 1
	pairs := [6]uint32{ignored, 0, ignored, 0, ignored, 0}
	narrow := (*[1 << 28]uint32)(unsafe.Pointer(uintptr(kernel(linux.K_start, addressOf(&pairs), 0, 0, 0, 0, 0))))
	end := uintptr(narrow[0]) + 2
	for narrow[end] != 0 {
		end++
	}
	for end++; narrow[end] != _AT_NULL; {
		end += 2
	}
	wide := (*[1 << 28]uintptr)(sysAllocOS(8*(end+2), ""))
	for i := range end {
		wide[i] = uintptr(narrow[i])
	}
	args(int32(narrow[0]), (**byte)(unsafe.Pointer(&wide[1])))
}

//go:nosplit
func addressOf[T any](p *T) uintptr { return uintptr(unsafe.Pointer(p)) }

//go:nosplit
func kernel4(number, a, b, c, d uintptr) int32 { return int32(kernel(number, a, b, c, d, 0, 0)) }

//go:nosplit
func clone(_ int32, stack, _, gp, function unsafe.Pointer) int32 {
	top := uintptr(stack) - 16
	*(*uintptr)(unsafe.Pointer(top - 8)) = uintptr(function)
	// A struct CloneArguments, with an empty stack and a place for the id above it.
	arguments := [7]uint32{2: uint32(top), uint32(top), uint32(uintptr(gp)), uint32(top)}
	return kernel4(linux.K_clone_thread, addressOf(&arguments), 0, 0, 0)
}

//go:nosplit
func exitThread(wait *atomic.Uint32) {
	wait.Store(freeMStack)
	linux.Kernel(linux.K_exit, 0, 0, 0, 0, 0, 0)
}

//go:nosplit
func exit(code int32) { kernel4(linux.K_exit_group, uintptr(code), 0, 0, 0) }

//go:nosplit
func futex(word unsafe.Pointer, operation int32, value uint32, timeout *timespec, _ unsafe.Pointer, _ uint32) int32 {
	return kernel4(linux.K_futex_time64, uintptr(word), uintptr(operation), uintptr(value), addressOf(timeout))
}

//go:nosplit
func osyield() { kernel4(linux.K_sched_yield, 0, 0, 0, 0) }

const realTimeClock, monotonicClock = 0, 1

//go:nosplit
func usleep(microseconds uint32) {
	// The shortest sleeps only wait for another thread.
	if microseconds < 10 {
		osyield()
		return
	}
	var duration timespec
	duration.setNsec(int64(microseconds) * 1000)
	kernel4(linux.K_clock_nanosleep_time64, monotonicClock, 0, addressOf(&duration), 0)
}

//go:nosplit
func nanotime1() int64 {
	var now timespec
	linux.Kernel(linux.K_clock_gettime64, monotonicClock, addressOf(&now), 0, 0, 0, 0)
	return now.tv_sec*1e9 + int64(int32(now.tv_nsec))
}

//go:nosplit
func walltime() (int64, int32) {
	var now timespec
	linux.Kernel(linux.K_clock_gettime64, realTimeClock, addressOf(&now), 0, 0, 0, 0)
	return now.tv_sec, int32(now.tv_nsec)
}

//go:nosplit
func cputicks() int64 { return nanotime() }

//go:nosplit
func getfp() uintptr { return 0 }

//go:nosplit
func open(name *byte, flags, mode int32) int32 {
	const workingDirectory = ^uintptr(99)
	return max(-1, kernel4(linux.K_openat, workingDirectory, addressOf(name), uintptr(flags), uintptr(mode)))
}

//go:nosplit
func closefd(fd int32) int32 { return max(-1, kernel4(linux.K_close, uintptr(fd), 0, 0, 0)) }

//go:nosplit
func read(fd int32, data unsafe.Pointer, size int32) int32 {
	return kernel4(linux.K_read, uintptr(fd), uintptr(data), uintptr(size), 0)
}

//go:nosplit
func write1(fd uintptr, data unsafe.Pointer, size int32) int32 {
	return kernel4(linux.K_write, fd, uintptr(data), uintptr(size), 0)
}

//go:nosplit
func sched_getaffinity(process, size uintptr, set *byte) int32 {
	return kernel4(linux.K_sched_getaffinity, process, size, addressOf(set), 0)
}

//go:nosplit
func getpid() int { return int(kernel4(linux.K_getpid, 0, 0, 0, 0)) }

//go:nosplit
func gettid() uint32 { return uint32(kernel4(linux.K_gettid, 0, 0, 0, 0)) }

//go:nosplit
func tgkill(process, thread, signal int) {
	kernel4(linux.K_tgkill, uintptr(process), uintptr(thread), uintptr(signal), 0)
}

//go:nosplit
func raise(signal uint32) { tgkill(getpid(), int(gettid()), int(signal)) }

//go:nosplit
func raiseproc(signal uint32) { kernel4(linux.K_kill, uintptr(getpid()), uintptr(signal), 0, 0) }

//go:nosplit
func rtsigprocmask(how int32, change, old *sigset, size int32) {
	kernel4(linux.K_rt_sigprocmask, uintptr(how), addressOf(change), addressOf(old), uintptr(size))
}

//go:nosplit
func rt_sigaction(signal uintptr, change, old *sigactiont, size uintptr) int32 {
	var action [5]uint32 // handler, flags, restorer and mask
	var from uintptr
	if change != nil {
		mask := change.sa_mask
		action = [5]uint32{uint32(change.sa_handler), uint32(change.sa_flags), 0, uint32(mask), uint32(mask >> 32)}
		from = addressOf(&action)
	}
	result := kernel4(linux.K_set_signal_action, signal, from, addressOf(&action), size)
	if old != nil {
		old.sa_handler, old.sa_flags = uintptr(action[0]), uint64(action[1])
		old.sa_mask = uint64(action[3]) | uint64(action[4])<<32
	}
	return result
}

//go:nosplit
func setitimer(which int32, change, old *itimerval) {
	const number = 103
	linuxCall(number, uintptr(which), addressOf(change), addressOf(old), 0, 0, 0)
}

// The kernel's sigevent begins with a value of only 4 bytes, which the profiler does not use.
//
//go:nosplit
func timer_create(clock int32, event *sigevent, timer *int32) int32 {
	return kernel4(linux.K_timer_create, uintptr(clock), addressOf(event)+4, addressOf(timer), 0)
}

//go:nosplit
func timer_settime(timer, flags int32, change, old *itimerspec) int32 {
	return kernel4(linux.K_timer_settime64, uintptr(timer), uintptr(flags), addressOf(change), addressOf(old))
}

//go:nosplit
func timer_delete(timer int32) int32 { return kernel4(linux.K_timer_delete, uintptr(timer), 0, 0, 0) }
