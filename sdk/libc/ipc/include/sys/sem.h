/* Programs pass the last argument of semctl as a union semun, or as a plain int or pointer. Linux's
 * processors pass all of these alike. WebAssembly passes a union by its address, so the macro turns
 * each of them into the union that the function expects. */
#ifndef BACKTAB_LIBC_IPC_SYS_SEM_H_
#define BACKTAB_LIBC_IPC_SYS_SEM_H_

#include_next <sys/sem.h>

union __semctl_argument {
  int __value;
  void *__address;
};

#define __SEMCTL_ARGUMENT(...)                                                             \
  __extension__({                                                                          \
    __auto_type __given = (__VA_ARGS__);                                                   \
    union __semctl_argument __passed = {0};                                                \
    __builtin_memcpy(&__passed, &__given,                                                  \
                     sizeof __given < sizeof __passed ? sizeof __given : sizeof __passed); \
    __passed;                                                                              \
  })

#define semctl(id, index, command, ...) \
  semctl(id, index, command __VA_OPT__(, __SEMCTL_ARGUMENT(__VA_ARGS__)))

#endif
