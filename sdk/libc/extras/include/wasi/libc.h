/* wasi-libc's helpers that have an equivalent in POSIX. */
#ifndef BACKTAB_WASI_LIBC_H
#define BACKTAB_WASI_LIBC_H

#include <fcntl.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wasi/libc-busywait.h>
#include <wasi/version.h>

#define __wasilibc_access(path, mode, flags) faccessat(AT_FDCWD, path, mode, flags)
#define __wasilibc_link(from, to, flags) linkat(AT_FDCWD, from, AT_FDCWD, to, flags)
#define __wasilibc_link_newat(from, at, to, flags) linkat(AT_FDCWD, from, at, to, flags)
#define __wasilibc_link_oldat(at, from, to, flags) linkat(at, from, AT_FDCWD, to, flags)
#define __wasilibc_open_nomode(path, flags) open(path, flags, 0666)
#define __wasilibc_openat_nomode(at, path, flags) openat(at, path, flags, 0666)
#define __wasilibc_populate_preopens() ((void)0)
#define __wasilibc_random(buffer, size) (getrandom(buffer, size, 0) < 0 ? -1 : 0)
#define __wasilibc_rename_newat(from, at, to) renameat(AT_FDCWD, from, at, to)
#define __wasilibc_rename_oldat(at, from, to) renameat(at, from, AT_FDCWD, to)
#define __wasilibc_rmdirat(at, path) unlinkat(at, path, AT_REMOVEDIR)
#define __wasilibc_stat(path, status, flags) fstatat(AT_FDCWD, path, status, flags)
#define __wasilibc_tell(descriptor) lseek(descriptor, 0, SEEK_CUR)
#define __wasilibc_unlinkat(at, path) unlinkat(at, path, 0)
#define __wasilibc_utimens(path, times, flags) utimensat(AT_FDCWD, path, times, flags)

static __inline int __wasilibc_fd_renumber(int __from, int __to) {
  if (dup2(__from, __to) < 0) return -1;
  return __from == __to ? 0 : close(__from);
}

#endif
