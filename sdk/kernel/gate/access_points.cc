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

uintptr_t ThreadPointer() { return reinterpret_cast<uintptr_t>(__builtin_thread_pointer()); }

// A thread's stack lies below its thread-local storage.
[[gnu::always_inline]] inline bool IsOnOwnStack(uintptr_t address) {
  return address >= reinterpret_cast<uintptr_t>(__builtin_frame_address(0)) &&
         address < ThreadPointer();
}

bool IsReported(uint32_t site) {
  const uint32_t key = (site ^ site_salt) * 0x85eb'ca6bU + static_cast<uint32_t>(ThreadPointer());
  uint8_t& count = reports[(key ^ key >> 15) * 0x9e37'79b1U >> (32 - kCounterBits)];
  if (count >= kUnsampled) {
    random_state = random_state * 0x2c92'77b5U + (site_salt | 1);
    if (random_state >> (31 - (count - kUnsampled) / kReportsPerRate) != 0) return false;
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

}  // namespace

extern "C" [[gnu::used]] void backtab_point_at_access(uintptr_t address, uint32_t site) {
  // A stall there would lose counts, and the search would take them for races.
  if (address < reinterpret_cast<uintptr_t>(kCountersEnd) &&
      address >= reinterpret_cast<uintptr_t>(kCountersBegin)) {
    return;
  }
  if (has_stored_to_disk) OfferCrash(site);
  // The calls of this function hide from the rewriter which loops only poll.
  if (site % (1 << kPointKindBits) != kPointAtWrite) {
    if (--reads_left <= 0) {
      reads_left = kReadsPerTurn;
      YieldAt(address, site);
      // After a switch, the sanitizer no longer knows the caller.
      if (__asan_yield_at_access != nullptr) return;
    }
  } else if (address != last_written && !IsOnOwnStack(address)) {
    last_written = address;
    reads_left = kReadsPerTurn;
  }
  if (backtab_is_simulated && IsReported(site) && ShouldYield(site, address))
    YieldAt(address, site);
}

}  // namespace kernel::gate
