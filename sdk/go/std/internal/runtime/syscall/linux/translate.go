package linux

// Translate makes a call of 64-bit RISC-V Linux, and returns a result, a negative errno or Restart.
// It runs on the thread's signal stack, which has 32 KiB and does not move.
func Translate(number, a, b, c, d, e, f uintptr) int {
	const ENOSYS = 38
	if number >= uintptr(len(sameCalls)) || sameCalls[number] == 0 {
		return -ENOSYS
	}
	return Kernel(uintptr(sameCalls[number]), a, b, c, d, e, f)
}

var sameCalls = [...]uint32{
	19: K_eventfd2, 20: K_epoll_create1, 21: K_epoll_ctl, 22: K_epoll_pwait, 24: K_dup3, 25: K_fcntl64,
	32: K_flock, 56: K_openat, 57: K_close, 59: K_pipe2, 63: K_read, 64: K_write, 93: K_exit,
	94: K_exit_group, 129: K_kill, 172: K_getpid, 198: K_socket, 200: K_bind, 201: K_listen,
	203: K_connect, 204: K_getsockname, 205: K_getpeername, 208: K_setsockopt, 209: K_getsockopt,
	210: K_shutdown, 242: K_accept4, 278: K_getrandom,
}
