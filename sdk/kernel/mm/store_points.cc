// The moments between two stores to a mapped file at which a simulated node can crash.

#include <cstdint>

#include "host/random.h"
#include "system_call.h"
#include "thread/thread.h"
#include "wait/scheduler.h"

namespace kernel {
namespace {

// A write-back compares all mappings with their files. So a site gets half as many after each
// kWriteBacksPerRate, and the seed decides which.
constexpr unsigned kWriteBacksPerRate = 4;
constexpr int kSiteBits = 12;

// By a hash of the site.
constinit uint8_t write_backs[size_t{1} << kSiteBits] = {};
constinit uint32_t sampling_state = 0;

bool IsSampled(uint32_t site) {
  uint8_t& count = write_backs[site * 0x9e37'79b1U >> (32 - kSiteBits)];
  sampling_state = sampling_state * 0x2c92'77b5U + 0xac56'4b05U;
  if (sampling_state >= uint64_t{UINT32_MAX} >> count / kWriteBacksPerRate) return false;
  ++count;
  return true;
}

}  // namespace

// The gate calls this at the first point after such a store. Like any system call, it writes the
// stores to their files, which is an event that the simulator may choose for a crash.
DIRECT_CALL(write_back_stores, (uint32_t site)) {
  const bool is_first = sampling_state == 0;
  if (InKernel() || !IsSampled(site)) return 0;
  EnterKernel();
  if (is_first)
    host::FillRandom({reinterpret_cast<uint8_t*>(&sampling_state), sizeof sampling_state});
  call_hooks.before_call();
  LeaveKernel();
  return 0;
}

}  // namespace kernel
