// Divides the iterations of a loop among a team. clang numbers them upwards in steps of one.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "omp_member.h"

namespace backtab::openmp {
namespace {

// clang's numbers of the static schedules.
constexpr int kStaticInChunks = 33;
constexpr int kStatic = 34;
constexpr int kStaticInSimdChunks = 45;
constexpr int kModifiers = 3 << 29;

struct Range {
  uint64_t lower;
  uint64_t upper;
};

// The loop that this thread is about to ask for.
constinit thread_local std::optional<Range> dispatched;
// Whether the iterations of the next static loop wait for each other.
constinit thread_local bool has_dependences = false;

// Narrows the bounds to this thread's first chunk. Its next one is `stride` further.
template <typename Index, typename Stride>
void Divide(int schedule, int* has_last, Index* lower, Index* upper, Stride* stride, Stride chunk) {
  const bool is_ordered = std::exchange(has_dependences, false);
  *has_last = 0;
  *stride = 1;
  if (*upper < *lower) return;
  schedule &= ~kModifiers;
  // A `distribute` loop is divided among teams, of which there is one.
  const bool is_in_team =
      schedule == kStaticInChunks || schedule == kStatic || schedule == kStaticInSimdChunks;
  const uint64_t threads = is_in_team ? Self().team_size : 1;
  const uint64_t number = is_in_team ? Self().number : 0;
  const uint64_t count = static_cast<uint64_t>(*upper - *lower) + 1;
  uint64_t size = (count - 1) / threads + 1;
  if (is_ordered) {
    size = count;
  } else if (schedule == kStaticInChunks && threads > 1) {
    size = std::min<uint64_t>(std::max<Stride>(chunk, 1), count);
  }
  const uint64_t last_chunk = (count - 1) / size;
  *has_last = last_chunk % threads == number;
  *stride = static_cast<Stride>(last_chunk < threads ? count : threads * size);
  if (number > last_chunk) {
    *lower = *upper + 1;
    return;
  }
  *lower += static_cast<Index>(number * size);
  *upper = *lower + static_cast<Index>(std::min(size, count - number * size) - 1);
}

template <typename Index>
void Dispatch(Index lower, Index upper) {
  if (Self().number == 0 && lower <= upper)
    dispatched = Range{static_cast<uint64_t>(lower), static_cast<uint64_t>(upper)};
}

template <typename Index, typename Stride>
int TakeDispatched(int* has_last, Index* lower, Index* upper, Stride* stride) {
  has_dependences = false;
  const std::optional<Range> range = std::exchange(dispatched, std::nullopt);
  if (!range.has_value()) return 0;
  *has_last = 1;
  *lower = static_cast<Index>(range->lower);
  *upper = static_cast<Index>(range->upper);
  *stride = 1;
  return 1;
}

}  // namespace

extern "C" {

// NOLINTBEGIN(bugprone-macro-parentheses): the parameters are types.
#define DEFINE_LOOPS(suffix, Index, Stride)                                                       \
  void __kmpc_for_static_init_##suffix(void*, int, int schedule, int* has_last, Index* lower,     \
                                       Index* upper, Stride* stride, Stride, Stride chunk) {      \
    Divide(schedule, has_last, lower, upper, stride, chunk);                                      \
  }                                                                                               \
  void __kmpc_dispatch_init_##suffix(void*, int, int, Index lower, Index upper, Stride, Stride) { \
    Dispatch(lower, upper);                                                                       \
  }                                                                                               \
  int __kmpc_dispatch_next_##suffix(void*, int, int* has_last, Index* lower, Index* upper,        \
                                    Stride* stride) {                                             \
    return TakeDispatched(has_last, lower, upper, stride);                                        \
  }                                                                                               \
  void __kmpc_dispatch_fini_##suffix(void*, int) {}
// NOLINTEND(bugprone-macro-parentheses)

DEFINE_LOOPS(4, int32_t, int32_t)
DEFINE_LOOPS(4u, uint32_t, int32_t)
DEFINE_LOOPS(8, int64_t, int64_t)
DEFINE_LOOPS(8u, uint64_t, int64_t)

void __kmpc_for_static_fini(void*, int) {}
void __kmpc_dispatch_deinit(void*, int) {}

// One thread has all iterations of an ordered loop, so none has to wait.
void __kmpc_ordered(void*, int) {}
void __kmpc_end_ordered(void*, int) {}
void __kmpc_doacross_init(void*, int, int, void*) { has_dependences = true; }
void __kmpc_doacross_wait(void*, int, void*) {}
void __kmpc_doacross_post(void*, int, void*) {}
void __kmpc_doacross_fini(void*, int) { has_dependences = false; }

}  // extern "C"

}  // namespace backtab::openmp
