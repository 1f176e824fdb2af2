// The processes of the node, for `backtab ps`. shim/src/wasi/process-listing.ts is the other end.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_LISTING_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_LISTING_H_

#include <cstdint>

#include "base/containers.h"

namespace kernel {

// For each process its id, its parent's id, its state, its CPU time in milliseconds and its command
// line, separated by spaces and followed by a null byte. One more null byte ends the listing.
Vector<uint8_t> ListProcesses();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_LISTING_H_
