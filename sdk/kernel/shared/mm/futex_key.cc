// Replaces mm/futex_key.cc.

#include "mm/futex_key.h"

#include "shared/mm/address_space.h"
#include "shared/mm/shared_mapping.h"

namespace kernel {

FutexKey KeyOfFutex(UserAddress address) {
  const SharedMapping* const mapping = SharedMapping::At(address);
  if (mapping == nullptr) return {&CurrentAddressSpace(), address};
  const SharedMapping::Origin origin = mapping->OriginOf(address);
  if (origin.file != nullptr) return {origin.file, origin.offset};
  return {origin.segment, origin.offset};
}

}  // namespace kernel
