
// System calls that programs for 64-bit processors name. These have the same arguments here under
// another name, since time_t and off_t have 64 bits.
#define __NR_clock_adjtime __NR_clock_adjtime64
#define __NR_clock_getres __NR_clock_getres_time64
#define __NR_clock_gettime __NR_clock_gettime64
#define __NR_clock_nanosleep __NR_clock_nanosleep_time64
#define __NR_clock_settime __NR_clock_settime64
#define __NR_fadvise64 __NR_fadvise64_64
#define __NR_fcntl __NR_fcntl64
#define __NR_ftruncate __NR_ftruncate64
#define __NR_io_pgetevents __NR_io_pgetevents_time64
#define __NR_mq_timedreceive __NR_mq_timedreceive_time64
#define __NR_mq_timedsend __NR_mq_timedsend_time64
#define __NR_ppoll __NR_ppoll_time64
#define __NR_pselect6 __NR_pselect6_time64
#define __NR_recvmmsg __NR_recvmmsg_time64
#define __NR_rt_sigtimedwait __NR_rt_sigtimedwait_time64
#define __NR_sched_rr_get_interval __NR_sched_rr_get_interval_time64
#define __NR_semtimedop __NR_semtimedop_time64
#define __NR_sendfile __NR_sendfile64
#define __NR_timer_gettime __NR_timer_gettime64
#define __NR_timer_settime __NR_timer_settime64
#define __NR_timerfd_gettime __NR_timerfd_gettime64
#define __NR_timerfd_settime __NR_timerfd_settime64
#define __NR_truncate __NR_truncate64
#define __NR_utimensat __NR_utimensat_time64

// syscall() serves these through the library's functions.
#define __NR_io_getevents 4
#define __NR_access 1024
#define __NR_dup2 1025
#define __NR_fstat 1026
#define __NR_getrlimit 1027
#define __NR_gettimeofday 1028
#define __NR_lstat 1029
#define __NR_mmap 1030
#define __NR_newfstatat 1031
#define __NR_open 1032
#define __NR_pipe 1033
#define __NR_poll 1034
#define __NR_renameat 1035
#define __NR_setrlimit 1036
#define __NR_stat 1037
#define __NR_unlink 1038
