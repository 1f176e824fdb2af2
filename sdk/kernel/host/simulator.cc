#include "host/simulator.h"

#include <algorithm>

#include "host/threads.h"

namespace kernel::host {
namespace {

// Compiled programs contain these values, so they never change. An unknown one is answered by 0.
enum class Question : uint32_t { kProcessors, kSyncFromPage, kSyncToPage, kUserTimeout };

using Simulator = int (*)(Question question, uint32_t value);

int WithoutSimulator(Question /*question*/, uint32_t /*value*/) { return 0; }

constinit const volatile Simulator simulator = WithoutSimulator;

uint32_t PageAt(int64_t offset) {
  return static_cast<uint32_t>(std::min<int64_t>(offset >> 12, UINT32_MAX));
}

}  // namespace

int ProcessorCount() { return std::max(simulator(Question::kProcessors, 0), 1); }

void AnnounceSync(int64_t begin, int64_t end) {
  simulator(Question::kSyncFromPage, PageAt(begin));
  simulator(Question::kSyncToPage, PageAt(end - 1));
}

bool AnnounceUserTimeout(uint32_t milliseconds) {
  return simulator(Question::kUserTimeout, milliseconds) != 0;
}

HOST_EXPORT("backtab:simulator") Simulator backtab_simulator_slot() { return simulator; }

}  // namespace kernel::host
