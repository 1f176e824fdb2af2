// What a program that is linked with -fsimulation calls before each access to memory
// (sdk/rewrite/access_points.h).

#include <cstddef>

#include "gate/forward.h"
#include "gate/memory_checks.h"
#include "gate/switch_points.h"

// The counters of coverage, if the program has any.
extern const char kCountersBegin[] __asm__("__start___llvm_prf_cnts") __attribute__((weak));
extern const char kCountersEnd[] __asm__("__stop___llvm_prf_cnts") __attribute__((weak));

DECLARE_CALL(write_back_stores);

// In programs with AddressSanitizer: yields, and then checks the address again.
extern "C" [[gnu::weak]] void __asan_yield_at_access(void (*yield)(), uintptr_t address,
                                                     bool is_write);

namespace kernel::gate {
namespace {

// A thread that reads this often without storing anything new probably waits for another.
constexpr int kReadsPerTurn = 1000;

constinit int reads_left = kReadsPerTurn;
constinit uintptr_t last_written = 0;

// Asking the simulator costs as much as twenty accesses. So it learns of the first kUnsampled
// visits of a thread to a site, and after each further kReportsPerRate of half as many as before.
constexpr unsigned kUnsampled = 64;
constexpr unsigned kReportsPerRate = 16;
constexpr int kCounterBits = 16;

// The reports so far, by a hash of the site and the thread.
constinit uint8_t reports[size_t{1} << kCounterBits] = {};
constinit thread_local uint32_t random_state = 0;

// By site: the visits to skip until its next report, plus a tag of the site and the thread.
constexpr size_t kCountdowns = 2048;
constexpr uint32_t kMostSkipped = 4 << (UINT8_MAX - kUnsampled) / kReportsPerRate;
constinit uint32_t countdowns[kCountdowns] = {};

uintptr_t ThreadPointer() { return reinterpret_cast<uintptr_t>(__builtin_thread_pointer()); }

uint32_t& CountdownOf(uint32_t site) { return countdowns[(site >> kPointKindBits) % kCountdowns]; }

uint32_t TagOf(uint32_t site) { return site * 0x9e37'79b1U + ThreadPointer(); }

[[gnu::always_inline]] inline bool IsSkipped(uint32_t site) {
  return CountdownOf(site) - TagOf(site) - 1 < kMostSkipped;
}

// A thread's stack lies below its thread-local storage.
[[gnu::always_inline]] inline bool IsOnOwnStack(uintptr_t address) {
  // __builtin_frame_address would give the caller a frame.
  uintptr_t top = 0;
  __asm__(".globaltype __stack_pointer, i32\nglobal.get __stack_pointer\nlocal.set %0" : "=r"(top));
  return address >= top && address < ThreadPointer();
}

// The points hide from the rewriter which loops only poll.
[[gnu::always_inline]] inline void CountAccess(uintptr_t address, uint32_t site) {
  if (site % (1 << kPointKindBits) != kPointAtWrite) {
    --reads_left;
  } else if (address != last_written && !IsOnOwnStack(address)) {
    last_written = address;
    reads_left = kReadsPerTurn;
  }
}

bool IsReported(uint32_t site) {
  uint32_t& countdown = CountdownOf(site);
  if (IsSkipped(site)) {
    --countdown;
    return false;
  }
  const uint32_t key = (site ^ site_salt) * 0x85eb'ca6bU + static_cast<uint32_t>(ThreadPointer());
  uint8_t& count = reports[(key ^ key >> 15) * 0x9e37'79b1U >> (32 - kCounterBits)];
  if (count >= kUnsampled) {
    random_state = random_state * 0x2c92'77b5U + (site_salt | 1);
    const uint32_t skipped = random_state >> (30 - (count - kUnsampled) / kReportsPerRate);
    // If another thread or site has taken the countdown, chance decides.
    const bool is_due = countdown == TagOf(site) || skipped < 2;
    countdown = TagOf(site) + skipped;
    if (!is_due) return false;
  }
  if (count < UINT8_MAX) ++count;
  return true;
}

// Lets the node crash between a store to a mapped file and the next one.
[[gnu::noinline]] void OfferCrash(uint32_t site) {
  has_stored_to_disk = false;
  __kernel_write_back_stores(static_cast<long>(site), 0, 0, 0, 0, 0);
}

[[gnu::always_inline]] inline void YieldAt(uintptr_t address, uint32_t site) {
  const uint32_t kind = site % (1 << kPointKindBits);
  if (__asan_yield_at_access == nullptr || kind == kPointAtLibraryCall) return YieldFromProgram();
  __asan_yield_at_access(YieldFromProgram, address, kind != kPointAtRead);
}

[[gnu::noinline]] void Visit(uintptr_t address, uint32_t site) {
  // A stall there would lose counts, and the search would take them for races.
  if (address < reinterpret_cast<uintptr_t>(kCountersEnd) &&
      address >= reinterpret_cast<uintptr_t>(kCountersBegin)) {
    return;
  }
  if (has_stored_to_disk) OfferCrash(site);
  CountAccess(address, site);
  if (reads_left <= 0) {
    reads_left = kReadsPerTurn;
    YieldAt(address, site);
    // After a switch, the sanitizer no longer knows the caller.
    if (__asan_yield_at_access != nullptr) return;
  }
  if (IsReported(site) && backtab_is_simulated && ShouldYield(site, address))
    YieldAt(address, site);
}

}  // namespace

// It is small enough for engines to inline, and the site is then a constant.
extern "C" [[gnu::used]] void backtab_point_at_access(uintptr_t address, uint32_t site) {
  if (!IsSkipped(site) || has_stored_to_disk || reads_left <= 1) return Visit(address, site);
  --CountdownOf(site);
  CountAccess(address, site);
}

}  // namespace kernel::gate
