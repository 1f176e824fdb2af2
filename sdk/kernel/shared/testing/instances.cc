#include "shared/testing/instances.h"

#include <sys/mman.h>

#include <cstring>
#include <map>

#include "base/check.h"
#include "gate/card_table.h"

namespace kernel {
namespace fake {

constinit Host state;

namespace {

struct Record {
  host::ImageId image;
  uint8_t* memory;
  size_t size;
};

std::map<host::InstanceId, Record> records;

uint8_t* PointerTo(host::Location location, size_t size) {
  if (location.instance == host::kKernelInstance) {
    return reinterpret_cast<uint8_t*>(location.address);  // NOLINT(performance-no-int-to-ptr)
  }
  const Record& record = records.at(location.instance);
  KERNEL_CHECK(location.address + size <= record.size);
  return record.memory + location.address;
}

ImageLayout Layout(host::ImageId image) {
  ImageLayout layout{};
  layout.stack_pointer = kStackTop;
  layout.constants_begin = kConstants;
  layout.constants_end = kData;
  layout.heap_begin = image == kImageWithBarriers ? kCardTable + kSmallCards.table_size() : kHeap;
  return layout;
}

}  // namespace

uint8_t* Memory(host::InstanceId instance) { return records.at(instance).memory; }

}  // namespace fake

AddressSpace& CurrentAddressSpace() { return *fake::state.current; }

namespace host {

using fake::records;
using fake::state;

void DropImage(ImageId image) {
  for (const auto& [id, record] : records) KERNEL_CHECK(record.image != image);
  ++state.dropped_images;
}

InstanceId Instantiate(ImageId image) {
  if (state.instances >= state.most_instances) return -1;
  void* const pages = mmap(nullptr, kMostMemory, PROT_READ | PROT_WRITE,
                           MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  KERNEL_CHECK(pages != MAP_FAILED);
  auto* const memory = static_cast<uint8_t*>(pages);
  std::memset(memory + fake::kConstants, fake::InitialByte(image), fake::kZeros - fake::kConstants);
  const ImageLayout layout = fake::Layout(image);
  std::memcpy(memory + LayoutAddress(0), &layout, sizeof layout);
  if (image == fake::kImageWithBarriers) {
    std::memcpy(memory + layout.heap_begin - sizeof kSmallCards.signature, &kSmallCards.signature,
                sizeof kSmallCards.signature);
  }
  ++state.instances;
  ++state.instantiations;
  static InstanceId last = kKernelInstance;
  records[++last] = {image, memory, (layout.heap_begin / kMemoryUnit + 1) * kMemoryUnit};
  return last;
}

void DropInstance(InstanceId instance) {
  munmap(records.at(instance).memory, kMostMemory);
  records.erase(instance);
  --state.instances;
}

uintptr_t LayoutAddress(InstanceId /*instance*/) { return fake::kConstants + 64; }
uintptr_t CountersAddress(InstanceId /*instance*/) { return 0; }

size_t InstanceUnits(InstanceId instance) { return records.at(instance).size / kMemoryUnit; }

bool GrowInstance(InstanceId instance, size_t units) {
  size_t& size = records.at(instance).size;
  if (units * kMemoryUnit > kMostMemory - size) return false;
  size += units * kMemoryUnit;
  return true;
}

void Copy(Location to, Location from, size_t size) {
  std::memmove(fake::PointerTo(to, size), fake::PointerTo(from, size), size);
  state.copied_bytes += size;
}

void Zero(Location to, size_t size) {
  std::memset(fake::PointerTo(to, size), 0, size);
  state.zeroed_bytes += size;
}

}  // namespace host
}  // namespace kernel
