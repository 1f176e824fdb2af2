#include "host/memory.h"

#include <cstring>

#include "gate/card_table.h"
#include "gate/interface.h"

// Defined by the linker.
extern "C" char __heap_base;
extern "C" char __heap_end;

// In sdk/runtime/crt1.c. The rewriter makes it report the heap behind the card table.
extern "C" [[gnu::weak]] const ImageLayout* backtab_layout();

namespace kernel::host {

uintptr_t MemoryStart() { return 0; }

size_t MemorySize() {
  // The program itself may have grown the memory to the full 4 GiB.
  const size_t units = __builtin_wasm_memory_size(0);
  return units > kMostMemory / kMemoryUnit ? kMostMemory : units * kMemoryUnit;
}

size_t SpareMemoryBegin() {
  const auto linked = reinterpret_cast<uintptr_t>(&__heap_base);
  const uintptr_t begin = backtab_layout != nullptr ? backtab_layout()->heap_begin : linked;
  if (begin == linked) return begin;
  auto* const end = reinterpret_cast<uint8_t*>(begin);  // NOLINT(performance-no-int-to-ptr)
  uint64_t signature = 0;
  std::memcpy(&signature, end - sizeof signature, sizeof signature);
  if (signature == kSmallCards.signature) card_format = kSmallCards;
  card_table = end - card_format.table_size();
  return begin;
}

size_t SpareMemoryEnd() {
  return reinterpret_cast<uintptr_t>(&__heap_end) +
         (card_table != nullptr ? card_format.table_size() : 0);
}

void MarkCards(uintptr_t address, size_t size) {
  if (card_table == nullptr || size == 0) return;
  std::memset(card_table + (address >> card_format.bits), 1, (size >> card_format.bits) + 1);
}

bool GrowMemory(size_t size) {
  return __builtin_wasm_memory_grow(0, size / kMemoryUnit) != SIZE_MAX;
}

}  // namespace kernel::host
