/* wasi-libc's forms of the *at functions that do not take AT_FDCWD. */
#ifndef BACKTAB_WASI_LIBC_NOCWD_H
#define BACKTAB_WASI_LIBC_NOCWD_H

#include <dirent.h>
#include <wasi/libc.h>

#define __wasilibc_nocwd___wasilibc_rmdirat __wasilibc_rmdirat
#define __wasilibc_nocwd___wasilibc_unlinkat __wasilibc_unlinkat
#define __wasilibc_nocwd_mkdirat_nomode(at, path) mkdirat(at, path, 0777)
#define __wasilibc_nocwd_openat_nomode __wasilibc_openat_nomode
#define __wasilibc_nocwd_faccessat faccessat
#define __wasilibc_nocwd_fstatat fstatat
#define __wasilibc_nocwd_linkat linkat
#define __wasilibc_nocwd_opendirat opendirat
#define __wasilibc_nocwd_readlinkat readlinkat
#define __wasilibc_nocwd_renameat renameat
#define __wasilibc_nocwd_scandirat scandirat
#define __wasilibc_nocwd_symlinkat symlinkat
#define __wasilibc_nocwd_utimensat utimensat

#endif
