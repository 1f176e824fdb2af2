// The stacks of threads. They are ordinary mappings, but this call does not link mapped files, and
// it leaves reused pages as they are: zeroing them would take most of a short thread's time.

#include "mm/heap_pages.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "system_call.h"

namespace kernel {

SYSTEM_CALL(mmap_stack, (UserAddress /*address*/, size_t size)) {
  size = WholePages(size);
  const UserAddress address = MayGrow(size, size) ? ReservePages(size) : 0;
  if (address == 0) return -ENOMEM;
  CommitPages(address, size, Contents::kAny);
  SetForkAdvice(address, size, kThreadStack, true);
  AddRegion({.begin = address, .end = address + size, .protection = PROT_READ | PROT_WRITE});
  return static_cast<long>(address);
}

}  // namespace kernel
