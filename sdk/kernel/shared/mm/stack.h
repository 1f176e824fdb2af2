// A thread's stack, as far as swapping is concerned.

#ifndef BACKTAB_KERNEL_SHARED_MM_STACK_H_
#define BACKTAB_KERNEL_SHARED_MM_STACK_H_

#include "base/list.h"
#include "base/user_memory.h"
#include "shared/mm/range_map.h"

namespace kernel {

// What lies in [low, pointer) is dead, and is neither copied nor swapped. The owner keeps `pointer`
// up to date at every system call; outside of [low, top] it means that nothing is dead. The stack
// leaves its list when it is destroyed.
struct ThreadStack : ListNode<ThreadStack> {
  ~ThreadStack() {
    if (linked() && successor != nullptr) successor->pointer = pointer;
  }

  Range dead() const { return {low, pointer <= top ? pointer : low}; }

  UserAddress low = 0;
  UserAddress top = 0;
  UserAddress pointer = 0;
  // Set by AddressSpace: what stands for the main stack while no thread runs on it.
  ThreadStack* successor = nullptr;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_STACK_H_
