// The calls and commands that are translated. All others fail with ENOSYS.

package linux

// The kernel's call for each number of 64-bit RISC-V, and a letter for each argument:
//
//	i    an int, whose upper half Linux ignores too
//	p    an address or a size; one beyond 32 bits becomes the largest, which the kernel refuses
//	n    the length of a transfer, which Linux limits to less than 2 GiB
//	o    an offset, which becomes two arguments
//	t u  the address of one or two timespecs
//	v    the address of iovecs, followed by their count
//	s    the address of strings' addresses, up to a null
//	A-Z  the address of one of the structures below
//	0 1  a constant that only the kernel's call has
//	_    an argument that only Linux's call has
//	*    see special.go
var calls = [...]struct {
	number    uint32
	arguments string
}{
	5: {K_setxattr, "ppppi"}, 6: {K_lsetxattr, "ppppi"}, 7: {K_fsetxattr, "ipppi"},
	8: {K_getxattr, "pppp"}, 9: {K_lgetxattr, "pppp"}, 10: {K_fgetxattr, "ippp"},
	11: {K_listxattr, "ppp"}, 12: {K_llistxattr, "ppp"}, 13: {K_flistxattr, "ipp"},
	14: {K_removexattr, "pp"}, 15: {K_lremovexattr, "pp"}, 16: {K_fremovexattr, "ip"},
	17: {K_getcwd, "pp"}, 19: {K_eventfd2, "ii"}, 20: {K_epoll_create1, "i"}, 21: {K_epoll_ctl, "iiip"},
	22: {K_epoll_pwait, "ipiipp"}, 23: {K_dup, "i"}, 24: {K_dup3, "iii"}, 25: {K_fcntl64, "*"},
	26: {K_inotify_init1, "i"}, 27: {K_inotify_add_watch, "ipi"}, 28: {K_inotify_rm_watch, "ii"},
	29: {K_ioctl, "*"}, 32: {K_flock, "ii"}, 33: {K_mknodat, "ipii"}, 34: {K_mkdirat, "ipi"},
	35: {K_unlinkat, "ipi"}, 36: {K_symlinkat, "pip"}, 37: {K_linkat, "ipipi"}, 39: {K_umount2, "pi"},
	40: {K_mount, "ppppp"}, 41: {K_pivot_root, "pp"}, 43: {K_statfs64, "*"}, 44: {K_fstatfs64, "*"},
	45: {K_truncate64, "po"}, 46: {K_ftruncate64, "io"}, 47: {K_fallocate, "iioo"}, 48: {K_faccessat, "ipi"},
	49: {K_chdir, "p"}, 50: {K_fchdir, "i"}, 51: {K_chroot, "p"}, 52: {K_fchmod, "ii"}, 53: {K_fchmodat, "ipi"},
	54: {K_fchownat, "ipiii"}, 55: {K_fchown, "iii"}, 56: {K_openat, "ipii"}, 57: {K_close, "i"},
	59: {K_pipe2, "pi"}, 61: {K_getdents64, "ipi"}, 62: {K__llseek, "*"}, 63: {K_read, "ipn"}, 64: {K_write, "ipn"},
	65: {K_readv, "ivp"}, 66: {K_writev, "ivp"}, 67: {K_pread64, "ipno"}, 68: {K_pwrite64, "ipno"},
	69: {K_preadv, "ivpo"}, 70: {K_pwritev, "ivpo"}, 71: {K_sendfile64, "iipn"}, 72: {K_pselect6_time64, "ippptM"},
	73: {K_ppoll_time64, "pitpp"}, 74: {K_signalfd4, "ippi"}, 75: {K_vmsplice, "ivpi"}, 76: {K_splice, "ipipni"},
	77: {K_tee, "iini"}, 78: {K_readlinkat, "ippi"}, 79: {K_statx, "*"}, 80: {K_statx, "*"}, 81: {K_sync, ""},
	82: {K_fsync, "i"}, 83: {K_fdatasync, "i"}, 84: {K_sync_file_range, "iooi"}, 85: {K_timerfd_create, "ii"},
	86: {K_timerfd_settime64, "iiup"}, 87: {K_timerfd_gettime64, "ip"}, 88: {K_utimensat_time64, "ipui"},
	89: {K_acct, "p"}, 90: {K_capget, "pp"}, 91: {K_capset, "pp"}, 93: {K_exit, "i"}, 94: {K_exit_group, "i"},
	95: {K_waitid, "iiSiR"}, 97: {K_unshare, "p"}, 98: {K_futex_time64, "piippi"},
	101: {K_clock_nanosleep_time64, "10tp"}, 102: {K_getitimer, "iL"}, 103: {K_setitimer, "iIL"},
	112: {K_clock_settime64, "it"}, 113: {K_clock_gettime64, "ip"}, 114: {K_clock_getres_time64, "ip"},
	115: {K_clock_nanosleep_time64, "iitp"}, 118: {K_sched_setparam, "ip"}, 119: {K_sched_setscheduler, "iip"},
	120: {K_sched_getscheduler, "i"}, 121: {K_sched_getparam, "ip"}, 122: {K_sched_setaffinity, "iip"},
	123: {K_sched_getaffinity, "iip"}, 124: {K_sched_yield, ""}, 125: {K_sched_get_priority_max, "i"},
	126: {K_sched_get_priority_min, "i"}, 127: {K_sched_rr_get_interval_time64, "ip"}, 129: {K_kill, "ii"},
	130: {K_tkill, "ii"}, 131: {K_tgkill, "iii"}, 133: {K_rt_sigsuspend, "pp"}, 135: {K_rt_sigprocmask, "ippp"},
	136: {K_rt_sigpending, "pp"}, 137: {K_rt_sigtimedwait_time64, "pStp"}, 140: {K_setpriority, "iii"},
	141: {K_getpriority, "ii"}, 142: {K_reboot, "iiip"}, 143: {K_setregid, "ii"}, 144: {K_setgid, "i"},
	145: {K_setreuid, "ii"}, 146: {K_setuid, "i"}, 147: {K_setresuid, "iii"}, 148: {K_getresuid, "ppp"},
	149: {K_setresgid, "iii"}, 150: {K_getresgid, "ppp"}, 151: {K_setfsuid, "i"}, 152: {K_setfsgid, "i"},
	153: {K_times, "L"}, 154: {K_setpgid, "ii"}, 155: {K_getpgid, "i"}, 156: {K_getsid, "i"}, 157: {K_setsid, ""},
	158: {K_getgroups, "ip"}, 159: {K_setgroups, "ip"}, 160: {K_uname, "p"}, 161: {K_sethostname, "pi"},
	162: {K_setdomainname, "pi"}, 163: {K_prlimit64, "0i0p"}, 164: {K_prlimit64, "0ip"}, 165: {K_getrusage, "iR"},
	166: {K_umask, "i"}, 167: {K_prctl, "*"}, 168: {K_getcpu, "pp"}, 169: {K_clock_gettime64, "*"},
	171: {K_clock_adjtime64, "0p"}, 172: {K_getpid, ""}, 173: {K_getppid, ""}, 174: {K_getuid, ""},
	175: {K_geteuid, ""}, 176: {K_getgid, ""}, 177: {K_getegid, ""}, 178: {K_gettid, ""}, 179: {K_sysinfo, "Y"},
	194: {K_shmget, "ipi"}, 195: {K_shmctl, "*"}, 196: {K_shmat, "ipi"}, 197: {K_shmdt, "p"},
	198: {K_socket, "iii"}, 199: {K_socketpair, "iiip"}, 200: {K_bind, "ipi"}, 201: {K_listen, "ii"},
	202: {K_accept, "ipp"}, 203: {K_connect, "ipi"}, 204: {K_getsockname, "ipp"}, 205: {K_getpeername, "ipp"},
	206: {K_sendto, "ipnipi"}, 207: {K_recvfrom, "ipnipp"}, 208: {K_setsockopt, "*"}, 209: {K_getsockopt, "*"},
	210: {K_shutdown, "ii"}, 211: {K_sendmsg, "*"}, 212: {K_recvmsg, "*"}, 213: {K_readahead, "ion"},
	215: {K_munmap, "*"}, 216: {K_mremap, "*"}, 221: {K_execve, "pss"}, 222: {K_mmap2, "*"},
	223: {K_fadvise64_64, "iooi"}, 224: {K_swapon, "pi"}, 225: {K_swapoff, "p"}, 226: {K_mprotect, "*"},
	227: {K_msync, "*"}, 228: {K_mlock, "*"}, 229: {K_munlock, "*"}, 230: {K_mlockall, "i"},
	231: {K_munlockall, ""}, 232: {K_mincore, "ppp"}, 233: {K_madvise, "*"}, 242: {K_accept4, "ippi"},
	243: {K_recvmmsg_time64, "*"}, 260: {K_waitid, "*"}, 261: {K_prlimit64, "iipp"}, 266: {K_clock_adjtime64, "ip"},
	267: {K_syncfs, "i"}, 268: {K_setns, "ii"}, 269: {K_sendmmsg, "*"}, 276: {K_renameat2, "ipipi"},
	278: {K_getrandom, "pni"}, 279: {K_memfd_create, "pi"}, 281: {K_execveat, "ipssi"}, 283: {K_membarrier, "ii"},
	284: {K_mlock2, "*"}, 285: {K_copy_file_range, "ipipni"}, 286: {K_preadv2, "ivpo_i"},
	287: {K_pwritev2, "ivpo_i"}, 291: {K_statx, "ipiip"}, 436: {K_close_range, "iii"}, 439: {K_faccessat2, "ipii"},
	441: {K_epoll_pwait2, "ipitpp"}, 452: {K_fchmodat2, "ipii"},
}

// The structures whose layout differs. A field may have a count in front, and is one of:
//
//	w    four bytes
//	l p  a signed or an unsigned long, which saturates when it is narrowed
//	x    four bytes of padding that only the 64-bit layout has
var structures = [...]struct {
	isResult bool
	size     uintptr // with 64 bits
	fields   string
}{
	'D': {false, 112, "7wx3p8w3p"},  // shmid_ds
	'E': {true, 112, "7wx3p8w3p"},   // shmid_ds
	'F': {true, 120, "2p12w7p"},     // statfs
	'G': {false, 136, "wx32w"},      // group_req
	'H': {false, 264, "wx64w"},      // group_source_req
	'I': {false, 32, "4l"},          // itimerval
	'L': {true, 32, "4l"},           // itimerval and tms
	'M': {false, 16, "2p"},          // the signal mask of pselect6
	'R': {true, 144, "18l"},         // rusage
	'S': {true, 128, "3wx3wx2l20x"}, // siginfo
	'Y': {true, 112, "l9pwx2pwx"},   // sysinfo
}

// A range of commands, and the arguments of their call.
type commands struct {
	first, last uint32
	arguments   string
}

var fcntlCommands = []commands{
	{0, 4, "iii"}, {8, 11, "iii"}, // F_DUPFD to F_SETFL, and F_SETOWN to F_GETSIG
	{5, 7, "iip"}, {15, 16, "iip"}, {36, 38, "iip"}, // locks, and owners
	{1024, 1034, "iii"}, // F_SETLEASE to F_GET_SEALS
}

var ioctlCommands = []commands{
	{0x5401, 0x541b, "iip"}, {0x5420, 0x5429, "iip"}, {0x5450, 0x5452, "iip"}, // terminals, and FIO*
	{0x80045430, 0x80045440, "iip"}, {0x40045431, 0x40045436, "iip"}, // pseudo-terminals
	{0x8901, 0x8905, "iip"}, {0x894b, 0x894b, "iip"}, // sockets
	{0x8910, 0x8910, "iip"}, {0x8913, 0x8943, "iip"}, // interfaces, whose ifreq only has more padding
}

// Those left out take structures: PR_SET_SECCOMP and PR_SET_MM.
var prctlCommands = []commands{{1, 21, "ip"}, {23, 34, "ip"}, {36, 39, "ip"}, {41, 42, "ip"}}

var shmctlCommands = []commands{{0, 0, "ii"}, {1, 1, "iiD"}, {2, 2, "iiE"}, {11, 12, "ii"}}

// The kernel's numbers for the socket options with 64-bit times: two timeouts, then three timestamps.
var timeOptions = [...][2]uint32{{20, 66}, {21, 67}, {29, 63}, {35, 64}, {37, 65}}
