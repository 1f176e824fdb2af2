// The linker redirects calls of this function to one that it generates; see
// sdk/rewrite/dynamic_calls.h. It has a file of its own so that it is not inlined.

#include <stdint.h>

int __backtab_dynamic_call(void (*function)(void), const uint64_t* arguments, uint64_t* result) {
  return 0;
}
