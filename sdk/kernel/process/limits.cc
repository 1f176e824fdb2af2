#include "process/limits.h"

#include <algorithm>

#include "process/cpu_limit.h"
#include "process/process.h"
#include "system_call.h"

namespace kernel {

Limit GetLimit(int resource) {
  const Process& process = CurrentProcess();
  const Limit limit = process.limits[resource];
  if (resource != RLIMIT_STACK || limit.hard != 0) return limit;
  return {process.main_stack.size, process.main_stack.size};
}

void SetLimit(int resource, Limit limit) {
  CurrentProcess().limits[resource] = limit;
  if (resource == RLIMIT_NOFILE) Descriptors().set_limit(static_cast<int>(limit.soft));
}

// Linux's rule. The size that the linker gave the stack does not count, since arguments are not on
// it.
size_t ArgumentSpace() {
  const Limit stack = CurrentProcess().limits[RLIMIT_STACK];
  const uint64_t size = stack.hard == 0 ? 8 << 20 : stack.soft;
  return static_cast<size_t>(std::clamp<uint64_t>(size / 4, 128 << 10, 6 << 20));
}

DIRECT_CALL(argument_space, ()) { return static_cast<long>(ArgumentSpace()); }

SYSTEM_CALL(prlimit64, (int process, unsigned number, User<Limit> from, User<Limit> to)) {
  Limit wanted{};
  if (from) RETURN_IF_ERROR(from.Read(wanted));
  const Thread* const thread = FindThread(process);
  if (thread == nullptr) return -ESRCH;
  if (number >= kResourceCount) return -EINVAL;
  const int resource = static_cast<int>(number);
  Limit before{};
  {
    const ActingAs target(thread->process);
    before = GetLimit(resource);
    if (from) {
      if (wanted.soft > wanted.hard) return -EINVAL;
      if (wanted.hard > before.hard) return -EPERM;
      SetLimit(resource, wanted);
      if (resource == RLIMIT_CPU) EnforceCpuLimit();
    }
  }
  return to ? to.Write(before) : 0;
}

}  // namespace kernel
