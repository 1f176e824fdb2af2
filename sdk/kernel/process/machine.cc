#include "process/machine.h"

#include <sys/mman.h>
#include <sys/sysinfo.h>

#include <algorithm>
#include <climits>

#include "fd/io_vector.h"
#include "host/clock.h"
#include "host/memory.h"
#include "host/random.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "process/arguments.h"
#include "system_call.h"
#include "thread/thread.h"

namespace kernel {

std::string_view Hostname() {
  const std::string_view name = InitialVariable("HOSTNAME");
  return name.empty() || name.size() > 64 ? "localhost" : name;
}

MemoryUse MeasureMemory() {
  if (ThreadCount() == 0) return {host::kMostMemory / kPageSize, 0, 0, 0};
  const size_t mapped = (StaticBytes() + ReservedBytes()) / kPageSize;
  size_t resident = mapped;
  for (const Region& region : Regions()) {
    if (region.protection == PROT_NONE) resident -= (region.end - region.begin) / kPageSize;
  }
  return {host::kMostMemory / kPageSize, mapped, resident, ProgramMemorySize() / kPageSize};
}

unsigned LoadAverage(unsigned scale) {
  const Nanoseconds busy = (host::Now() - IdleTime()) / kMillisecond;
  return static_cast<unsigned>(busy * scale / (busy + IdleTime() / kMillisecond + 1));
}

SYSTEM_CALL(uname, (UserAddress to)) {
  char fields[6][65] = {};
  const std::string_view values[] = {"Linux",        Hostname(), KERNEL_RELEASE,
                                     KERNEL_VERSION, "wasm32",   "(none)"};
  for (size_t i = 0; i < 6; ++i) values[i].copy(fields[i], sizeof fields[i]);
  return CopyOut(to, fields, sizeof fields);
}

SYSTEM_CALL(sysinfo, (UserAddress to)) {
  const MemoryUse memory = MeasureMemory();
  struct sysinfo info = {};
  info.uptime = static_cast<long>((host::Now() + kSecond - 1) / kSecond);
  std::fill_n(info.loads, 3, LoadAverage(1 << SI_LOAD_SHIFT));
  info.totalram = memory.total;
  info.freeram = memory.total - memory.mapped;
  info.procs = static_cast<uint16_t>(ThreadCount());
  info.mem_unit = kPageSize;
  // The C library's structure may have more padding at its end than Linux's.
  return CopyOut(to, &info, offsetof(struct sysinfo, mem_unit) + sizeof info.mem_unit);
}

SYSTEM_CALL(getrandom, (UserAddress to, size_t size, unsigned flags)) {
  constexpr unsigned kNonblock = 1, kRandom = 2, kInsecure = 4;
  if ((flags & ~kNonblock) != 0 && (flags & ~kNonblock) != kRandom &&
      (flags & ~kNonblock) != kInsecure) {
    return -EINVAL;
  }
  IoVector vector;
  RETURN_IF_ERROR(vector.Import(to, std::min<size_t>(size, INT_MAX), WindowUse::kFill));
  long result = 0;
  while (result >= 0 && vector.remaining() > 0) {
    result = vector.Fill([](Bytes bytes) {
      host::FillRandom(bytes);
      return static_cast<long>(bytes.size());
    });
  }
  return vector.DoneOr(result);
}

// These need privileges.
SYSTEM_CALL(sethostname, ()) { return -EPERM; }
SYSTEM_CALL(setdomainname, ()) { return -EPERM; }
SYSTEM_CALL(chroot, ()) { return -EPERM; }
SYSTEM_CALL(pivot_root, ()) { return -EPERM; }
SYSTEM_CALL(mount, ()) { return -EPERM; }
SYSTEM_CALL(umount2, ()) { return -EPERM; }
SYSTEM_CALL(swapon, ()) { return -EPERM; }
SYSTEM_CALL(swapoff, ()) { return -EPERM; }
SYSTEM_CALL(reboot, ()) { return -EPERM; }
SYSTEM_CALL(acct, ()) { return -EPERM; }

}  // namespace kernel
