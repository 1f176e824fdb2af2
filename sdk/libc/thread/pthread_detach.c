// Reports a thread that is null or detached already, by the error of the join that musl tries then.
// `t` is musl's name for the thread, and `cs` for the saved state of cancellation.
#include "pthread_impl.h"

#undef a_cas
#define a_cas(...) (t ? a_cas(__VA_ARGS__) : DT_DETACHED)
#define __pthread_join(thread, result)              \
  const int error = __pthread_join(thread, result); \
  if (error == EINVAL || error == ESRCH) {          \
    __pthread_setcancelstate(cs, NULL);             \
    return error;                                   \
  }
#include <src/thread/pthread_detach.c>  // NOLINT(bugprone-suspicious-include)
