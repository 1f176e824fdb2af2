// syscall() with times that consist of `long`s.
//
// On x86-64, i386 and ARM, a call such as SYS_futex takes a time of two `long`s. Here that name
// stands for the call with 64-bit times, as `struct timespec` needs. Programs pass both, and only
// the type tells them apart, so <bits/syscall_overload.h> and the compiler driver choose this
// function by it.
#define _GNU_SOURCE
#include <errno.h>
#include <linux/futex.h>
#include <stdarg.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "more_calls.h"

// Six arguments take up to eight words.
enum { kArguments = 6, kWords = 8, kMostFields = 4 };

// A count for each argument, in four bits.
#define AT(argument, count) ((count) << 4 * (argument))
static unsigned CountAt(unsigned counts, int argument) { return counts >> 4 * argument & 0xf; }

// Other operations ignore the argument, or take it as a number.
static int HasTimeout(long operation) {
  const long command = operation & FUTEX_CMD_MASK;
  return command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET || command == FUTEX_LOCK_PI ||
         command == FUTEX_LOCK_PI2 || command == FUTEX_WAIT_REQUEUE_PI;
}

// The fields that each argument points to, if they have 64 bits here and are `long`s elsewhere.
static unsigned WideFields(long number, const long *arguments) {
  switch (number) {
    case __NR_futex:
      return HasTimeout(arguments[1]) ? AT(3, 2) : 0;
    case __NR_gettimeofday:
      return AT(0, 2);
    case __NR_nanosleep:
      return AT(0, 2) | AT(1, 2);
    case __NR_clock_getres:
    case __NR_clock_gettime:
    case __NR_clock_settime:
    case __NR_sched_rr_get_interval:
      return AT(1, 2);
    case __NR_timer_gettime:
    case __NR_timerfd_gettime:
      return AT(1, 4);
    case __NR_sendfile:
      return AT(2, 1);
    case __NR_ppoll:
    case __NR_rt_sigtimedwait:
      return AT(2, 2);
    case __NR_clock_nanosleep:
      return AT(2, 2) | AT(3, 2);
    case __NR_utimensat:
      return AT(2, 4);
    case __NR_timer_settime:
    case __NR_timerfd_settime:
      return AT(2, 4) | AT(3, 4);
    case __NR_semtimedop:
      return AT(3, 2);
    case __NR_io_getevents:
    case __NR_io_pgetevents_time64:
    case __NR_mq_timedreceive:
    case __NR_mq_timedsend:
    case __NR_pselect6:
    case __NR_recvmmsg:
      return AT(4, 2);
    default:
      return 0;
  }
}

struct Widened {
  long *original;
  unsigned count;
  int64_t before[kMostFields];
  int64_t fields[kMostFields];
};

// Returns the argument for the kernel, which also reports a bad address.
static long Widen(long address, unsigned count, struct Widened *copy) {
  const uint64_t end = (uint64_t)(uintptr_t)address + (uint64_t)count * sizeof(long);
  if (address == 0 || end > (uint64_t)__builtin_wasm_memory_size(0) << 16) return address;
  copy->original = (long *)address;
  copy->count = count;
  for (unsigned i = 0; i < count; ++i) copy->before[i] = copy->fields[i] = copy->original[i];
  return (long)copy->fields;
}

// Stores what the call has changed. Returns whether it fits.
static int Narrow(const struct Widened *copy) {
  for (unsigned i = 0; i < copy->count; ++i) {
    if (copy->fields[i] != (long)copy->fields[i]) return 0;
    if (copy->fields[i] != copy->before[i]) copy->original[i] = (long)copy->fields[i];
  }
  return 1;
}

// `longs` tells of how many `long`s the type consists that each argument points to: 1, 2, 4, or 0
// for any other type. An argument may point to an array of its type.
long __syscall_with_longs(unsigned longs, long number, ...) {
  long a[kWords];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < kWords; ++i) a[i] = va_arg(list, long);
  va_end(list);
  const unsigned fields = WideFields(number, a);
  struct Widened copies[2];
  int count = 0;
  for (int i = 0; i < kArguments; ++i) {
    if (CountAt(longs, i) == 0 || CountAt(longs, i) > CountAt(fields, i)) continue;
    copies[count].count = 0;
    a[i] = Widen(a[i], CountAt(fields, i), &copies[count++]);
  }
  const long result = syscall(number, a[0], a[1], a[2], a[3], a[4], a[5], a[6], a[7]);
  for (int i = 0; i < count; ++i) {
    if (Narrow(&copies[i])) continue;
    errno = EOVERFLOW;
    return -1;
  }
  return result;
}
