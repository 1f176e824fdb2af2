/* In wasi-libc this lets a thread wait that must not block. Here every thread may block. */
#define __wasilibc_enable_futex_busywait_on_current_thread() ((void)0)
