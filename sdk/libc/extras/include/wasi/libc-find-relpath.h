/* wasi-libc splits a path into a preopened directory and the rest. Here the directory is always
   the root, whose prefix is empty. The functions return a descriptor of it, which the caller must
   not close, or -1. */
#ifndef BACKTAB_WASI_LIBC_FIND_RELPATH_H
#define BACKTAB_WASI_LIBC_FIND_RELPATH_H

#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

int __wasilibc_find_abspath(const char *__path, const char **__prefix, const char **__rest);
int __wasilibc_find_relpath(const char *__path, const char **__prefix, char **__rest,
                            size_t __size);
int __wasilibc_find_relpath_alloc(const char *__path, const char **__prefix, char **__rest,
                                  size_t *__size, int __may_grow);

#ifdef __cplusplus
}
#endif

#endif
