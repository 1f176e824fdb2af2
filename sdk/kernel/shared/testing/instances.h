// The host's instances in unit tests: plain memory, with a layout like a small program's.

#ifndef BACKTAB_KERNEL_SHARED_TESTING_INSTANCES_H_
#define BACKTAB_KERNEL_SHARED_TESTING_INSTANCES_H_

#include <cstddef>
#include <cstdint>

#include "gate/interface.h"
#include "host/instances.h"
#include "host/memory.h"
#include "shared/mm/address_space.h"

namespace kernel::fake {

// The main stack, constants that end within a page, data, and zeros.
inline constexpr uintptr_t kStackTop = 8 << 20;
inline constexpr uintptr_t kConstants = kStackTop;
inline constexpr uintptr_t kData = kConstants + (1 << 20) + 100;
inline constexpr uintptr_t kZeros = kData + 5000;
inline constexpr uintptr_t kHeap = kZeros + 70'000;

// This image has write barriers, and its card table behind the zeros.
inline constexpr host::ImageId kImageWithBarriers = 3;
inline constexpr uintptr_t kCardTable = (kHeap / host::kMemoryUnit + 1) * host::kMemoryUnit;

// The value of each byte of the constants and the data.
constexpr uint8_t InitialByte(host::ImageId image) { return static_cast<uint8_t>(0xa0 + image); }

// The memory as the program sees it.
uint8_t* Memory(host::InstanceId instance);

struct Host {
  size_t most_instances = SIZE_MAX;
  size_t instances = 0;
  size_t instantiations = 0;
  size_t dropped_images = 0;
  size_t copied_bytes = 0;
  size_t zeroed_bytes = 0;
  // What CurrentAddressSpace returns.
  AddressSpace* current = nullptr;
};
extern constinit Host state;

}  // namespace kernel::fake

#endif  // BACKTAB_KERNEL_SHARED_TESTING_INSTANCES_H_
