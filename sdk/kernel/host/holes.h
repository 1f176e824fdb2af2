// Finds the holes of files, which WASI cannot. The shim replaces a function in the table, so the
// program needs no import that other hosts lack. shim/src/wasi/filesystem/holes.ts is the other
// end.

#ifndef BACKTAB_KERNEL_HOST_HOLES_H_
#define BACKTAB_KERNEL_HOST_HOLES_H_

#include <cstdint>

namespace kernel::host {

// Returns an offset up to which the file has only zeros from `offset` on. That is `offset` itself
// if the host does not know, or the handle is negative. It does not let another thread run.
int64_t SkipHole(int32_t handle, int64_t offset);

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_HOLES_H_
