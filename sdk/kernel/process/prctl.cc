// prctl. There are no core dumps and no privileges, so most settings are only remembered.

#include <sys/prctl.h>

#include <csignal>
#include <string_view>

#include "process/process.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr unsigned long kLastCapability = 40;

long SetFlag(bool& flag, unsigned long value) {
  if (value > 1) return -EINVAL;
  flag = value != 0;
  return 0;
}

long SetName(User<char> from) {
  char name[Thread::kNameSize];
  size_t size = 0;
  for (; size < sizeof name - 1; ++size) {
    RETURN_IF_ERROR((from + size).Read(name[size]));
    if (name[size] == '\0') break;
  }
  SetThreadName(CurrentThread(), {name, size});
  return 0;
}

long GetName(UserAddress to) {
  char name[Thread::kNameSize] = {};
  ThreadName(CurrentThread()).copy(name, sizeof name - 1);
  return CopyOut(to, name, sizeof name);
}

}  // namespace

// Unlike Linux, this does not require unused arguments to be zero: a caller that leaves them out
// passes whatever lies on its stack.
SYSTEM_CALL(prctl, (int option, unsigned long value)) {
  ProcessSettings& settings = CurrentProcess().settings;
  switch (option) {
    case PR_SET_NAME:
      return SetName(User<char>(value));
    case PR_GET_NAME:
      return GetName(value);
    case PR_SET_PDEATHSIG:
      if (value > 64) return -EINVAL;
      CurrentThread().death_signal = static_cast<uint8_t>(value);
      return 0;
    case PR_GET_PDEATHSIG:
      return User<int>(value).Write(CurrentThread().death_signal);
    case PR_SET_DUMPABLE:
      return SetFlag(settings.dumpable, value);
    case PR_GET_DUMPABLE:
      return settings.dumpable;
    case PR_SET_KEEPCAPS:
      return SetFlag(settings.keeps_capabilities, value);
    case PR_GET_KEEPCAPS:
      return settings.keeps_capabilities;
    case PR_SET_NO_NEW_PRIVS:
      return value == 0 ? -EINVAL : SetFlag(settings.no_new_privileges, value);
    case PR_GET_NO_NEW_PRIVS:
      return settings.no_new_privileges;
    case PR_SET_CHILD_SUBREAPER:
      return SetFlag(settings.subreaper, value != 0);
    case PR_GET_CHILD_SUBREAPER:
      return User<int>(value).Write(settings.subreaper);
    case PR_SET_THP_DISABLE:
      return SetFlag(settings.huge_pages_disabled, value != 0);
    case PR_GET_THP_DISABLE:
      return settings.huge_pages_disabled;
    case PR_SET_TIMERSLACK:
      settings.timer_slack = value != 0 ? value : ProcessSettings::kDefaultTimerSlack;
      return 0;
    case PR_GET_TIMERSLACK:
      return static_cast<long>(settings.timer_slack);
    case PR_CAPBSET_READ:
      return value <= kLastCapability ? 1 : -EINVAL;
    case PR_GET_SECCOMP:
    case PR_GET_SECUREBITS:
      return 0;
    case PR_CAPBSET_DROP:
    case PR_SET_SECUREBITS:
    case PR_SET_MM:
      return -EPERM;
    default:
      return -EINVAL;
  }
}

}  // namespace kernel
