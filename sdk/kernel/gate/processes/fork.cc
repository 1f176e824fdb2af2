// fork and vfork. Only programs that run on a shared kernel link this folder.

#include <sched.h>

#include <cstring>

#include "gate/forward.h"
#include "mm/pages.h"
#include "process/clone_flags.h"

extern "C" {
#include "../../../libc/process/continuation.h"
}

DECLARE_CALL(clone_process);
DECLARE_CALL(heap_map);
DECLARE_CALL(heap_unmap);
DECLARE_CALL(prefers_new_pages);

// In libc/malloc/allocator.c.
extern "C" [[gnu::weak]] void __malloc_abandon_free_chunks();

namespace kernel::gate {
namespace {

// The copy that the parent of vfork is being rewound from. No other thread runs meanwhile.
constinit Continuation* copy_in_use = nullptr;

void ResumeChild(void* continuation) {
  __resume_continuation(static_cast<const Continuation*>(continuation), 0);
}

long StartChild(long flags, const Continuation* continuation) {
  const auto word = [](auto* pointer) {
    return static_cast<uint32_t>(reinterpret_cast<uintptr_t>(pointer));
  };
  const ProcessArguments arguments = {.function = word(ResumeChild),
                                      .argument = word(continuation),
                                      .stack_pointer = 0,
                                      .thread_pointer = word(continuation->thread_pointer)};
  return __kernel_clone_process(flags, reinterpret_cast<long>(&arguments), 0, 0, 0, 0);
}

long SizeOfCopy(const Continuation& continuation) {
  return static_cast<long>(WholePages(sizeof continuation + continuation.size));
}

long Fork(Continuation* continuation, void* flags) {
  return StartChild(reinterpret_cast<long>(flags), continuation);
}

// The child overwrites the stack from the caller of vfork down, this function's frame included.
long Vfork(Continuation* continuation, void* flags) {
  const long pages = __kernel_heap_map(SizeOfCopy(*continuation), 0, 0, 0, 0, 0);
  if (pages == 0) return -ENOMEM;
  auto* const copy = reinterpret_cast<Continuation*>(pages);  // NOLINT(performance-no-int-to-ptr)
  *copy = *continuation;
  copy->frames = std::memcpy(copy + 1, continuation->frames, continuation->size);
  const long result = StartChild(reinterpret_cast<long>(flags), copy);
  *continuation = *copy;
  copy_in_use = copy;
  return result;
}

}  // namespace

extern "C" long __kernel_clone(long flags, long stack, long, long, long, long) {
  const bool shares_memory = (flags & CLONE_VM) != 0;
  // The child could not return from this call. The kernel reports invalid flags.
  const bool needs_other_stack = stack != 0 || (shares_memory && (flags & CLONE_VFORK) == 0);
  if (needs_other_stack && CheckCloneFlags(flags) == 0) return -EINVAL;
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const long result =
      __with_continuation(shares_memory ? Vfork : Fork, reinterpret_cast<void*>(flags));
  if (const Continuation* const copy = copy_in_use) {
    copy_in_use = nullptr;
    __kernel_heap_unmap(reinterpret_cast<long>(copy), SizeOfCopy(*copy), 0, 0, 0, 0);
  }
  if (result == 0 && !shares_memory && __malloc_abandon_free_chunks != nullptr &&
      __kernel_prefers_new_pages(0, 0, 0, 0, 0, 0) == 1) {
    __malloc_abandon_free_chunks();
  }
  return result;
}

}  // namespace kernel::gate
