// clock_adjtime, for a user without privileges on a machine whose clock no daemon adjusts.

#include <sys/timex.h>
#include <time.h>

#include "system_call.h"
#include "time/clocks.h"

namespace kernel {
namespace {

constexpr int64_t kLargestErrorMicroseconds = 16'000'000;

// Linux's struct __kernel_timex, with the values that it has after booting.
struct Timex {
  uint32_t modes = 0;
  int64_t offset = 0;
  int64_t frequency = 0;
  int64_t maximum_error = kLargestErrorMicroseconds;
  int64_t estimated_error = kLargestErrorMicroseconds;
  int32_t status = STA_UNSYNC;
  int64_t time_constant = 2;
  int64_t precision = 1;
  int64_t tolerance = 500 << 16;
  int64_t seconds = 0;
  int64_t microseconds = 0;
  int64_t tick = 10'000;
  int64_t of_pulses_and_tai[14] = {};
};
static_assert(sizeof(Timex) == 208);

}  // namespace

SYSTEM_CALL(clock_adjtime64, (int clock, User<Timex> state)) {
  Timex wanted;
  RETURN_IF_ERROR(state.Read(wanted));
  const Nanoseconds now = ReadClock(clock);
  RETURN_IF_ERROR(now);
  if (clock != CLOCK_REALTIME) return -EOPNOTSUPP;
  if (wanted.modes != 0 && wanted.modes != ADJ_OFFSET_SS_READ) return -EPERM;
  const Timespec time = ToTimespec(now);
  RETURN_IF_ERROR(state.Write(
      {.modes = wanted.modes, .seconds = time.seconds, .microseconds = time.nanoseconds / 1000}));
  return TIME_ERROR;
}

}  // namespace kernel
