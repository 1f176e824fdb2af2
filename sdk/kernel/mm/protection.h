// The rights of pages, for programs that check their own accesses (gate/memory_checks.h). Other
// programs link none of this but the tests of one hook.

#ifndef BACKTAB_KERNEL_MM_PROTECTION_H_
#define BACKTAB_KERNEL_MM_PROTECTION_H_

#include <sys/mman.h>

#include <cstddef>

#include "base/containers.h"
#include "base/user_memory.h"
#include "gate/memory_checks.h"

namespace kernel {

// What an address space knows beyond its regions.
struct Protection {
  struct Run {
    UserAddress begin;
    UserAddress end;
    int protection;
  };

  // Without a cache, nothing is enforced.
  ProtectedLayout layout = {};
  // The static data, main stack and heap that cannot be written. Sorted and disjoint.
  Vector<Run> runs;
};

// The calling process's.
Protection& CurrentProtection();

struct ProtectionHooks {
  size_t (*accessible_bytes)(UserAddress address, size_t size, int access);
  void (*note)(UserAddress begin, UserAddress end, int protection);
};
// Null until a process asks for protection.
inline constinit const ProtectionHooks* protection_hooks = nullptr;

// How many bytes at the start of a range allow `access`, which is PROT_READ or PROT_WRITE.
inline size_t AccessibleBytes(UserAddress address, size_t size, int access) {
  return protection_hooks != nullptr ? protection_hooks->accessible_bytes(address, size, access)
                                     : size;
}

inline bool IsAccessible(UserAddress address, size_t size, int access) {
  return AccessibleBytes(address, size, access) == size;
}

// For mprotect, and with the default for pages that are released.
inline void NoteProtection(UserAddress begin, UserAddress end, int protection = PROT_WRITE) {
  if (protection_hooks != nullptr) protection_hooks->note(begin, end, protection);
}

// Makes the calling process ask again for the rights of all pages.
inline void ForgetRights() { NoteProtection(0, 0); }

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_PROTECTION_H_
