/**
 * The support of each Linux system call that the kernel defines. `make linux-reference` checks this
 * table against the built kernel, and writes it into docs/reference/linux.md. Any other call is
 * unsupported.
 */

/** System calls that have the same support. */
export interface Entry {
  /** As in `SYSTEM_CALL`. */
  readonly names: readonly string[];
  /** The differences from Linux, in Markdown. */
  readonly caveats: readonly string[];
  /** Whether the C library stands in for the kernel, which lacks the calls. */
  readonly isInLibrary?: boolean;
}

function partial(names: string, ...caveats: string[]): Entry {
  return { names: names.split(' '), caveats };
}

function inLibrary(names: string, ...caveats: string[]): Entry {
  return { ...partial(names, ...caveats), isInLibrary: true };
}

const full = (names: string): Entry => partial(names);
const privileged = (names: string): Entry => partial(names, 'They always fail with `EPERM`.');

/** By the name of their block in the page. */
export const systemCalls: Readonly<Record<string, readonly Entry[]>> = {
  identity: [
    full(
      'getpid getppid getpgid getsid getuid geteuid getresuid getgid getegid getresgid ' +
        'getgroups setuid setreuid setresuid setfsuid setgid setregid setresgid setfsgid capget ' +
        'capset getrandom',
    ),
    partial(
      'setsid setpgid',
      'They succeed for the first process itself, although it already leads a session.',
    ),
    partial('setgroups', 'It succeeds if the list stays the same, and so does `initgroups`.'),
    partial(
      'getpriority setpriority',
      'The `nice` value is stored and does not affect scheduling.',
    ),
    partial(
      'prctl',
      "The thread's name, `CHILD_SUBREAPER` and `PDEATHSIG` work. It remembers `DUMPABLE`, " +
        '`KEEPCAPS`, `NO_NEW_PRIVS`, `THP_DISABLE` and `TIMERSLACK`. Other options, such as ' +
        'seccomp filters, fail with `EINVAL` or `EPERM`.',
    ),
    partial(
      'uname',
      'The system is `Linux 6.1.0-backtab` on `wasm32`. The host name is the value of ' +
        "`HOSTNAME` at the start, which defaults to the node's `name` option, or else " +
        '`localhost`.',
    ),
    partial(
      'sysinfo',
      'The machine has one CPU and 4 GiB of memory. All three values of `getloadavg` are the ' +
        'share of time in which the program has been busy since its start.',
    ),
    partial('prlimit64', 'See [resource limits](#resource-limits).'),
    privileged(
      'acct chroot mount pivot_root reboot setdomainname sethostname swapoff swapon umount2',
    ),
  ],
  processes: [
    full('exit exit_group waitid'),
    partial(
      'clone',
      'It accepts an exit signal, `CLONE_VM`, `CLONE_VFORK` and the flags that store the ' +
        "child's id. Flags that share anything else fail with `EINVAL`, and so does `SYS_clone` " +
        'with a stack. Create threads with `pthread_create`.',
      '`fork` fails with `EAGAIN` in a signal handler that runs at a preemption point or within ' +
        '`abort`. It works in other handlers.',
    ),
    inLibrary('clone3', 'It has the limits of `SYS_clone`.'),
    partial(
      'execve execveat',
      'They start scripts, programs that backtab has linked, and [other WASI ' +
        'commands](../guide/processes.md#programs-in-other-languages). Any other WebAssembly ' +
        'fails with `ENOEXEC`. Some execute bit must be set, and `ETXTBSY` applies as on Linux.',
      '`ARG_MAX` is 2 MiB, or a quarter of `RLIMIT_STACK` once that is set, and one string ' +
        'has at most 128 KiB (`E2BIG`).',
    ),
    partial(
      'unshare setns',
      'Creating any namespace fails with `EPERM`, also in `clone`. Joining one, or unsharing ' +
        'anything between threads, fails with `EINVAL`.',
    ),
  ],
  files: [
    full(
      'read readv pread64 preadv write writev pwrite64 pwritev close dup dup3 ' +
        'flock truncate64 ftruncate64 sendfile64 splice copy_file_range sync_file_range ' +
        'chdir fchdir getcwd mkdirat linkat symlinkat readlinkat unlinkat utimensat_time64',
    ),
    partial(
      'openat',
      'Opening a standard stream in the other direction, as `/dev/stdout` or `/dev/fd/N`, ' +
        'fails with `EACCES` unless it is a terminal, because the host has the other end. ' +
        '`O_RDWR` keeps its direction.',
    ),
    partial('close_range', 'With several threads, `CLOSE_RANGE_UNSHARE` fails with `EINVAL`.'),
    partial('renameat2', 'It takes only `RENAME_NOREPLACE` and `RENAME_EXCHANGE`.'),
    partial(
      'fchmod fchmodat fchmodat2 umask faccessat faccessat2',
      'The modes of `chmod` are stored but not enforced, as for root.',
    ),
    partial(
      'fchown fchownat',
      "The program's user owns every file. Any other owner or group fails with `EPERM`.",
    ),
    partial(
      'getdents64',
      '`readdir` of `/` omits the [generated directories](#generated-files). Names that are ' +
        'added during a listing appear after `rewinddir`. In a mounted directory with more than 1,000 names, those that another program of the machine adds can appear earlier.',
    ),
    partial('fsync fdatasync', "They commit the file's whole disk."),
    partial(
      'sync syncfs',
      'They commit all disks, but not host directories, where `syncfs` fails with `ENOSYS`.',
    ),
    partial(
      'io_setup io_destroy io_submit io_cancel io_pgetevents_time64',
      'Reads, writes and syncs finish before `io_submit` returns; only polls stay in flight. ' +
        'Events must be read with `io_getevents` or `io_pgetevents`, because there is no ring ' +
        "in the program's memory.",
    ),
    partial(
      'preadv2 pwritev2',
      'All flags but `RWF_APPEND`, `RWF_DSYNC`, `RWF_SYNC` and `RWF_HIPRI` fail with ' +
        '`EOPNOTSUPP`.',
    ),
    partial(
      'fallocate',
      'The file gets its size, but no space is reserved. Modes other than ' +
        '`FALLOC_FL_KEEP_SIZE` fail with `EOPNOTSUPP`.',
    ),
    partial('fadvise64_64 readahead', 'They have no effect.'),
    partial('_llseek', 'In `lseek`, `SEEK_DATA` and `SEEK_HOLE` treat the whole file as data.'),
    partial('statx', "There is no birth time, and reads do not update a disk's access times."),
    partial(
      'statfs64 fstatfs64',
      "A disk has the type of ext4, and the size of the browser's storage quota.",
    ),
    partial(
      'mknodat',
      'A FIFO is stored as an empty file, and `disk export` writes it as one. In a program ' +
        'that contains no call of `mkfifo` or `mknod`, opening one fails with `ENXIO`. Devices ' +
        'cannot be created.',
    ),
    partial(
      'fcntl64',
      'With `O_ASYNC`, files send `SIGIO` only in a program that contains a call of ' +
        '`sigaction`, `sigwait` or `signalfd`. `F_SETOWN_EX`, `F_SETLEASE`, `F_NOTIFY` and ' +
        '`F_SEAL_EXEC` fail with `EINVAL`.',
    ),
    partial('ioctl', 'See [terminals](#standard-streams-and-terminals) and [sockets](#sockets).'),
    partial(
      'inotify_init1 inotify_add_watch inotify_rm_watch',
      "They report the program's own changes, except stores to a mapping. Nothing else can " +
        "change a disk that is in use. A removed file's watches end when no open file, mapping, " +
        'working directory or running program holds it.',
    ),
    partial('listxattr llistxattr flistxattr', 'They find no extended attributes.'),
    partial(
      'getxattr lgetxattr fgetxattr setxattr lsetxattr fsetxattr removexattr lremovexattr ' +
        'fremovexattr',
      'They fail with `EOPNOTSUPP`.',
    ),
  ],
  sockets: [
    full('socketpair listen accept accept4 shutdown getsockname getpeername'),
    partial('socket', 'Raw and packet sockets fail with `EPERM`.'),
    partial(
      'bind',
      'Ports below 1024 need no privileges. There is no `TIME_WAIT`: a port is free once its ' +
        'socket is closed. `IP_FREEBIND` has no effect. Changes of `SO_REUSEADDR` and ' +
        '`SO_REUSEPORT` after `bind` are ignored.',
    ),
    partial(
      'connect',
      'An unreachable address gives `EHOSTUNREACH`, also where Linux has `ENETUNREACH`.',
    ),
    partial(
      'setsockopt getsockopt',
      'These options work: `SO_REUSEADDR`, `SO_REUSEPORT`, `SO_KEEPALIVE` and its times, ' +
        '`SO_RCVBUF`, `SO_SNDBUF`, `SO_RCVLOWAT`, `SO_RCVTIMEO`, `SO_SNDTIMEO`, `SO_PASSCRED`, ' +
        '`SO_PEERCRED`, `IPV6_V6ONLY`, `IP_PKTINFO` and `IPV6_RECVPKTINFO`.',
      'Options that tune TCP or IP, such as `TCP_NODELAY`, `TCP_CORK`, `TCP_DEFER_ACCEPT`, ' +
        '`TCP_USER_TIMEOUT`, `IP_TOS` and `IP_TTL`, are checked and stored, and have no effect; ' +
        'only the [simulator](simulation.md#half-open-connections) applies `TCP_USER_TIMEOUT`. ' +
        'Unknown options fail with `ENOPROTOOPT`, and `SO_BINDTODEVICE` and `SO_MARK` with ' +
        '`EPERM`.',
      'With a zero `SO_LINGER` timeout, `close` resets the connection. With any other, ' +
        '`close` does not wait, and the data is still delivered.',
      '`TCP_INFO` has the state, and for a listener the backlog and the number of waiting ' +
        'connections. The segment size and the congestion window keep their initial values, and ' +
        'all other fields are 0.',
      'The error queue of `IP_RECVERR` stays empty. Only a connected UDP socket gets ' +
        '`ECONNREFUSED`.',
    ),
    partial(
      'sendto sendmsg sendmmsg',
      "On TCP, `MSG_OOB` and `MSG_FASTOPEN` fail with `EOPNOTSUPP`, because the network's " +
        'frames have no place for them. `AF_UNIX` streams have urgent data.',
      "Sockets that are referenced only by each other's unread `SCM_RIGHTS` messages stay " +
        'open.',
    ),
    partial(
      'recvfrom recvmsg recvmmsg_time64',
      "A datagram's timestamp is the time of the call that receives it. `SO_TIMESTAMPING` " +
        'works only for receiving with UDP. The hop limit is 64, and the traffic class is 0.',
    ),
    partial(
      'ppoll_time64 pselect6_time64 epoll_create1 epoll_ctl epoll_pwait epoll_pwait2',
      '`POLLRDHUP` and edge-triggered epoll, like `FIONREAD` and `MSG_PEEK`, see only the ' +
        "first 1 MiB of a TCP connection's unread data. At the end of standard input, `poll` " +
        'reports `POLLIN` together with `POLLHUP`.',
    ),
  ],
  memory: [
    full('munmap msync'),
    partial('memfd_create', '`MFD_HUGETLB` fails with `EINVAL`.'),
    partial(
      'mmap2',
      '`MAP_FIXED` replaces mappings and takes free addresses. Over static data, the main ' +
        'stack, memory from `malloc`, or pages that two shared mappings use, it fails with ' +
        '`ENOMEM`.',
      'A page cannot have two addresses. A writable `MAP_SHARED | MAP_FIXED` mapping of a ' +
        'range that is mapped elsewhere, as for a mirrored ring buffer, and `mremap` with an ' +
        'old size of 0 fail with `EINVAL`.',
    ),
    partial(
      'mprotect',
      'Protection is enforced only [with `-fsimulation`](../guide/memory-errors.md). ' +
        'Otherwise no access raises `SIGSEGV` or `SIGBUS`, and guard pages catch nothing. ' +
        '`PROT_EXEC` is accepted, but memory cannot be executed.',
      '`PROT_GROWSDOWN` fails with `EINVAL`, also on the main stack. Two shared mappings of ' +
        'one range have [one address](memory-mappings.md), so `PROT_WRITE` fails ' +
        'with `EACCES` for both if one may never write.',
    ),
    partial(
      'mremap',
      'A mapping that cannot grow in place is copied. Static data and memory from `malloc` ' +
        'give `EFAULT`.',
    ),
    partial(
      'madvise',
      '`MADV_DONTNEED`, `MADV_REMOVE`, `MADV_DONTFORK` and `MADV_WIPEONFORK` work. Hints have ' +
        'no effect.',
    ),
    partial(
      'mlock mlock2 mlockall munlock munlockall',
      'They check their arguments, and each call against `RLIMIT_MEMLOCK`. They cannot keep ' +
        'the operating system from swapping the browser.',
    ),
    partial('mincore', 'An anonymous page counts as resident if it is not all zeros.'),
    inLibrary(
      'brk',
      'Only the functions `brk` and `sbrk` work, not `SYS_brk`. When the heap cannot grow in ' +
        'place, `sbrk` continues at another address and `brk` fails with `ENOMEM`.',
    ),
  ],
  clocks: [
    full('clock_nanosleep_time64 timerfd_create timerfd_gettime64'),
    inLibrary('nanosleep'),
    partial(
      'clock_gettime64 clock_getres_time64',
      "The clocks advance in [the steps of the engine's " +
        '`performance.now()`](limits.md#programs), and the wall clock in whole microseconds.',
      "A node never gets the same wall-clock microsecond twice, unless the machine's clock is " +
        'set back. Readings within one step count up, and a loop of them is held to one each ' +
        "microsecond. A file's time can be up to 1 ms early, but is never before an earlier " +
        'reading.',
    ),
    partial(
      'times getrusage',
      'CPU time is the time in which the program or thread is not waiting, so it includes ' +
        'time in which the operating system runs something else. All of it counts as user time. ' +
        "`ru_maxrss` is the size of the program's memory. The other counters are 0.",
    ),
    partial(
      'timerfd_settime64',
      "When the machine's time changes, all timers with an absolute time keep their duration, " +
        'and `TFD_TIMER_CANCEL_ON_SET` has no effect.',
    ),
    partial(
      'clock_settime64 clock_adjtime64',
      'Changing a clock fails with `EPERM`, and `adjtimex` reports it as not synchronized.',
    ),
  ],
  ipc: [
    full('pipe2 tee vmsplice eventfd2'),
    partial(
      'mq_open mq_unlink mq_timedsend_time64 mq_timedreceive_time64 mq_notify mq_getsetattr',
      'The queues end with the program. There can be 256, of 10 messages of 8 KiB.',
    ),
    partial(
      'msgget msgsnd msgrcv msgctl semget semop semtimedop_time64 semctl shmget shmdt shmctl',
      'System V objects end with the node, and `/proc/sysvipc` does not exist. The limits are ' +
        "Linux's defaults, but all sets together have at most 1,024,000 semaphores and all " +
        'queues 256 MiB. `semctl` is also a macro, so a program cannot declare it again.',
    ),
    partial(
      'shmat',
      'A second attachment in one process returns the address of the first, and fails with ' +
        '`EINVAL` if it asks for another. `shm_lpid` and `shm_dtime` do not change at `fork`, ' +
        '`exec` or exit.',
    ),
  ],
  threads: [
    full(
      'gettid set_tid_address set_robust_list get_robust_list membarrier getcpu sched_yield ' +
        'sched_get_priority_min sched_get_priority_max sched_rr_get_interval_time64',
    ),
    partial(
      'futex_time64',
      '`FUTEX_WAIT_REQUEUE_PI` and `FUTEX_CMP_REQUEUE_PI` fail with `ENOSYS`. Waiters are ' +
        'woken in the order of their arrival.',
    ),
    partial(
      'sched_getaffinity sched_setaffinity',
      'There is one processor, number 0. A [simulation](simulation.md#the-command) has ' +
        'several. As in musl, `sysconf` counts only those that the thread may use.',
    ),
    partial(
      'sched_setscheduler sched_getscheduler sched_setparam sched_getparam',
      '`SCHED_FIFO` and `SCHED_RR` fail with `EPERM`, also in `pthread_setschedparam`. The ' +
        'other policies are recorded and have no effect.',
    ),
  ],
  signals: [
    full(
      'rt_sigprocmask rt_sigpending rt_sigsuspend rt_sigqueueinfo rt_tgsigqueueinfo tkill ' +
        'tgkill sigaltstack signalfd4 timer_settime64 timer_gettime64 timer_getoverrun ' +
        'timer_delete',
    ),
    partial(
      'rt_sigaction',
      "A handler's `ucontext_t` has the mask and the alternate stack, but its registers are " +
        'zero.',
    ),
    partial(
      'kill',
      "It reaches only the node's processes, and fails with `EPERM` for process 1. A signal " +
        'from [the tool](cli.md#signals) or the page has `si_pid` 0.',
    ),
    partial(
      'getitimer setitimer',
      '`ITIMER_VIRTUAL` and `ITIMER_PROF` count the same CPU time, with a resolution of 1 ms.',
    ),
    partial(
      'rt_sigtimedwait_time64',
      '`sigtimedwait` and `sigwaitinfo` continue to wait after the handler of another signal, ' +
        'as in musl.',
    ),
    partial(
      'timer_create',
      'It links the support for threads, unless the optimizer sees that the notification is ' +
        'not `SIGEV_THREAD`. Notifications of one timer run one after another.',
    ),
  ],
};
