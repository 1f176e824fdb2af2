// syscall() with each type of time, as C and as C++. A time that is misread is invalid, so a wrong
// call fails instead of hanging.
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/futex.h>
#include <linux/time_types.h>
#include <poll.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define FAILS(error, call) assert((call) == -1 && errno == (error))
#define TIMES_OUT(...) \
  FAILS(ETIMEDOUT, syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, __VA_ARGS__))

typedef struct {
  long seconds, nanoseconds;
} Longs;

static int word;
static const Longs brief[2] = {{0, 1000}, {-1, -1}};

static long Wait(long number, const Longs *timeout) {
  return syscall(number, &word, FUTEX_WAIT, 0, timeout);
}

static void TestLongs(void) {
  TIMES_OUT(brief);
  TIMES_OUT(word ? NULL : &brief[0], NULL, 0);
  FAILS(ETIMEDOUT, Wait(__NR_futex, brief));
  FAILS(ETIMEDOUT, (syscall)(SYS_futex, &word, FUTEX_WAIT_BITSET, 0, brief, 0, ~0U));
  long plain[2][2] = {{0, 1000}, {-1, -1}};
  TIMES_OUT(plain);
  TIMES_OUT(plain[0]);
  struct __kernel_old_timespec old[2] = {{0, 1000}, {-1, -1}};
  TIMES_OUT(old);
  const Longs *next = brief;
  TIMES_OUT(next++);
  assert(next == brief + 1);
  FAILS(EINVAL, Wait(SYS_futex, next));
  FAILS(EFAULT, Wait(SYS_futex, (Longs *)-4));
#ifdef __cplusplus
  FAILS(ETIMEDOUT, ::syscall(SYS_futex, &word, FUTEX_WAIT, 0, brief, nullptr));
#else
  TIMES_OUT((Longs[]){{0, 1000}, {-1, -1}}, 0);
#endif
}

// Read as two `long`s of 32 bits, these times would be valid.
#define IS_WIDE(...) FAILS(EINVAL, syscall(SYS_futex, &word, FUTEX_WAIT, 0, __VA_ARGS__))

static void TestWideTimes(void) {
  struct timespec time = {0, 1000};
  TIMES_OUT(&time);
  time.tv_nsec = -1;
  IS_WIDE(&time);
  IS_WIDE((void *)&time);
  IS_WIDE((uintptr_t)&time);
  IS_WIDE((struct Incomplete *)&time);
  struct {
    int64_t fields[2];
  } own = {{0, -1}};
  IS_WIDE(&own);
  IS_WIDE(own.fields);
  struct {
    int32_t halves[4];
  } split = {{0, 0, -1, -1}};
  IS_WIDE(&split);
#ifndef __cplusplus
  IS_WIDE(&(struct timespec){.tv_sec = 0, .tv_nsec = -1}, NULL);
#endif
}

static long Add(int one, int other) { return one + other; }

static void TestOtherUses(void) {
  FAILS(EAGAIN, syscall(SYS_futex, &word, FUTEX_WAIT, 1, NULL));
  FAILS(EAGAIN, syscall(SYS_futex, &word, FUTEX_WAIT, 1, 0));
  FAILS(EAGAIN, syscall(SYS_futex, &word, FUTEX_WAIT, 1, (Longs *)0));
  int other = 0;
  assert(syscall(SYS_futex, &word, FUTEX_CMP_REQUEUE, 1, INT32_MAX, &other, 0) == 0);
  assert(syscall(SYS_futex, &word, FUTEX_REQUEUE, 1, (Longs *)4, &other) == 0);
  struct {
    long (*syscall)(int, int);
    unsigned bits : 2;
  } table = {Add, 1};
  assert(table.syscall(1, 2) == (&table)->syscall(2, 1));
  assert(syscall(SYS_getpid, table.bits, Add, "\",syscall(1, 2)", ')', syscall(-1, brief)) > 0);
  long (*const pointer)(long, ...) = syscall;
  assert((void *)pointer == (void *)&syscall);
}

static void TestOtherCalls(void) {
  Longs now[2] = {{0, -1}, {-1, -1}};
  assert(syscall(SYS_clock_gettime, CLOCK_REALTIME, now) == 0 && now[0].seconds > 1000000000);
  assert(syscall(SYS_gettimeofday, now, NULL) == 0 && now[0].nanoseconds < 1000000);
  assert(syscall(SYS_clock_getres, CLOCK_REALTIME, now) == 0 && now[0].nanoseconds > 0);
  assert(now[1].seconds == -1);
  assert(syscall(SYS_nanosleep, brief, now) == 0);
  assert(syscall(SYS_clock_nanosleep, CLOCK_MONOTONIC, 0, brief, NULL) == 0);
  struct pollfd none = {-1, 0, 0};
  now[0] = brief[0];
  assert(syscall(SYS_ppoll, &none, 1, now, NULL, 8) == 0 && now[0].nanoseconds == 0);
  assert(syscall(SYS_pselect6, 0, NULL, NULL, NULL, now, NULL) == 0);
  const uint64_t signals = 0;
  FAILS(EAGAIN, syscall(SYS_rt_sigtimedwait, &signals, NULL, brief, sizeof signals));
  aio_context_t context = 0;
  struct io_event event;
  assert(syscall(SYS_io_setup, 1, &context) == 0);
  assert(syscall(SYS_io_getevents, context, 1L, 1L, &event, brief) == 0);

  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  struct {
    Longs interval, value;
  } setting = {{7, 8}, {1000, 0}}, old;
  assert(syscall(SYS_timerfd_settime, timer, 0, &setting, &old) == 0 && old.value.seconds == 0);
  assert(syscall(SYS_timerfd_gettime, timer, &old) == 0 && old.interval.nanoseconds == 8);
  const struct itimerspec distant = {{1LL << 32, 0}, {1000, 0}};
  assert(syscall(SYS_timerfd_settime, timer, 0, &distant, NULL) == 0);
  if (sizeof(long) == 4) FAILS(EOVERFLOW, syscall(SYS_timerfd_gettime, timer, &old));

  const int file = open("file", O_RDWR | O_CREAT | O_TRUNC, 0600);
  const Longs times[2] = {{1, 0}, {2, 0}};
  assert(syscall(SYS_pwrite64, file, times, 8, (off_t)100) == 8);
  assert(syscall(SYS_utimensat, AT_FDCWD, "file", times, 0) == 0);
  struct stat status;
  assert(fstat(file, &status) == 0 && status.st_mtime == 2 && status.st_size == 108);
  long offset[2] = {100, -1};
  assert(syscall(SYS_sendfile, creat("copy", 0600), file, offset, 4) == 4 && offset[0] == 104);
}

// Programs often declare it themselves.
#ifdef __cplusplus
extern "C" long syscall(long, ...);
#else
long syscall(long, ...);
#endif

int main(void) {
  TestLongs();
  TestWideTimes();
  TestOtherUses();
  TestOtherCalls();
  TIMES_OUT(brief);
}
