// The linked kernel has one process. shared/mm/futex_key.cc replaces this file.

#include "mm/futex_key.h"

namespace kernel {

FutexKey KeyOfFutex(UserAddress address) { return {nullptr, address}; }

}  // namespace kernel
