// musl's sysconf, with glibc's answers where musl has none and programs size a buffer by it.
#include <limits.h>
#include <unistd.h>

static long MuslSysconf(int name);
#define sysconf MuslSysconf
#include "src/conf/sysconf.c"  // NOLINT(bugprone-suspicious-include)
#undef sysconf

__kernel_call __kernel_argument_space;

long sysconf(int name) {
  switch (name) {
    case _SC_ARG_MAX: {
      // The kernel of an earlier release has a fixed limit.
      const long space = __kernel_argument_space(0, 0, 0, 0, 0, 0);
      return space > 0 ? space : 2 << 20;
    }
    case _SC_GETGR_R_SIZE_MAX:
    case _SC_GETPW_R_SIZE_MAX:
      return 1024;
    case _SC_LINE_MAX:
      return _POSIX2_LINE_MAX;
    case _SC_THREAD_STACK_MIN:
      // Programs expect whole pages, and musl says 2048.
      return 16384;
    default:
      return MuslSysconf(name);
  }
}
