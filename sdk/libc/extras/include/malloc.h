/* Adds to musl's <malloc.h> what glibc's has. */
#include_next <malloc.h>

#ifndef BACKTAB_MALLOC_H
#define BACKTAB_MALLOC_H

#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

struct mallinfo {
  int arena, ordblks, smblks, hblks, hblkhd, usmblks, fsmblks, uordblks, fordblks, keepcost;
};
struct mallinfo2 {
  size_t arena, ordblks, smblks, hblks, hblkhd, usmblks, fsmblks, uordblks, fordblks, keepcost;
};

struct mallinfo mallinfo(void);
struct mallinfo2 mallinfo2(void);
int malloc_trim(size_t);
void *reallocarray(void *, size_t, size_t);
#include <bits/glibc/mallopt.h>

#ifdef __cplusplus
}
#endif

#endif
