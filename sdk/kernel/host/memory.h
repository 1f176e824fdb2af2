// The linear memory. It only grows, and what it grows by is zero. None of these functions lets
// another thread run.

#ifndef BACKTAB_KERNEL_HOST_MEMORY_H_
#define BACKTAB_KERNEL_HOST_MEMORY_H_

#include <cstddef>
#include <cstdint>

#include "gate/card_table.h"

namespace kernel::host {

// The unit in which memory grows.
inline constexpr size_t kMemoryUnit = 65536;

// One unit short of 4 GiB, so that every size fits in 32 bits and no address looks like an errno.
inline constexpr size_t kMostMemory = 0xffff'0000;

// The address of the first byte: 0, except in native tests. All else here counts from it.
uintptr_t MemoryStart();

size_t MemorySize();

// The unused end of the initial memory, after the program's data and its main stack.
size_t SpareMemoryBegin();
size_t SpareMemoryEnd();

// The card table, or null, and its format. SpareMemoryBegin sets them. A command with imports of
// its own has small cards if it could fork on a shared kernel.
inline constinit uint8_t* card_table = nullptr;
inline constinit CardFormat card_format = kLargeCards;

// Marks a range for writes that pass no barrier, such as the host's.
void MarkCards(uintptr_t address, size_t size);

// Adds `size` bytes, a multiple of kMemoryUnit, at MemorySize(). Returns whether it could.
bool GrowMemory(size_t size);

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_MEMORY_H_
