// What the kernel and the simulator tell each other beyond WASI. An import would keep programs from
// running in other hosts, so the simulator replaces an entry of the function table instead.
// Elsewhere these do nothing. shim/src/sim/kernel-requests.ts is the other end.

#ifndef BACKTAB_KERNEL_HOST_SIMULATOR_H_
#define BACKTAB_KERNEL_HOST_SIMULATOR_H_

#include <cstdint>

namespace kernel::host {

// From 1 to 64, and 1 outside the simulator.
int ProcessorCount();

// Must precede each sync on a simulated disk: the bytes that it covers.
void AnnounceSync(int64_t begin, int64_t end);

// Gives TCP_USER_TIMEOUT to the socket of the next set-keep-alive-enabled. Needs the kernel lock
// until then. Returns false outside the simulator.
bool AnnounceUserTimeout(uint32_t milliseconds);

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_SIMULATOR_H_
