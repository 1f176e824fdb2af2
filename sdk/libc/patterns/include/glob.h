/* Replaces musl's <glob.h>, whose glob_t has unnamed space where glibc's has members. */
#ifndef _GLOB_H
#define _GLOB_H

#include <features.h>
#define __NEED_size_t
#include <bits/alltypes.h>

#define GLOB_ERR 0x01
#define GLOB_MARK 0x02
#define GLOB_NOSORT 0x04
#define GLOB_DOOFFS 0x08
#define GLOB_NOCHECK 0x10
#define GLOB_APPEND 0x20
#define GLOB_NOESCAPE 0x40
#define GLOB_PERIOD 0x80
#define GLOB_TILDE 0x1000
#define GLOB_TILDE_CHECK 0x4000
#include <bits/glibc/glob_flags.h>

#define GLOB_NOSPACE 1
#define GLOB_ABORTED 2
#define GLOB_NOMATCH 3
#define GLOB_NOSYS 4

#ifdef __cplusplus
extern "C" {
#endif

#ifdef _GNU_SOURCE
struct dirent;
struct stat;
#endif

typedef struct {
  size_t gl_pathc;
  char **gl_pathv;
  size_t gl_offs;
  int gl_flags;
  void (*gl_closedir)(void *);
#ifdef _GNU_SOURCE
  struct dirent *(*gl_readdir)(void *);
  void *(*gl_opendir)(const char *);
  int (*gl_lstat)(const char *, struct stat *);
  int (*gl_stat)(const char *, struct stat *);
#else
  void *(*gl_readdir)(void *);
  void *(*gl_opendir)(const char *);
  int (*gl_lstat)(const char *, void *);
  int (*gl_stat)(const char *, void *);
#endif
} glob_t;

int glob(const char *__restrict, int, int (*)(const char *, int), glob_t *__restrict);
void globfree(glob_t *);
#ifdef _GNU_SOURCE
#include <bits/glibc/glob_pattern_p.h>
#endif

#ifdef __cplusplus
}
#endif

#ifdef _LARGEFILE64_SOURCE
#define glob64_t glob_t
#define glob64 glob
#define globfree64 globfree
#endif

#endif
