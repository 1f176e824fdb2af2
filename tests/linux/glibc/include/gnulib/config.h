/* What gnulib's configure script would find on Linux, with every replacement turned off. */
#ifndef _GL_CONFIG_H_INCLUDED
#define _GL_CONFIG_H_INCLUDED 1
#define _GNU_SOURCE 1

/* Report all failures of a test, not only the first. */
#define CONTINUE_AFTER_ASSERT 1

#define EXEEXT ""
#define PROMOTED_MODE_T mode_t
#define SRCDIR "./"
#define BOURNE_SHELL "/bin/sh"
#define FLEXIBLE_ARRAY_MEMBER
#define ICONV_CONST
#define DBL_EXPBIT0_WORD 1
#define DBL_EXPBIT0_BIT 20
#define FLT_EXPBIT0_WORD 0
#define FLT_EXPBIT0_BIT 23
#define LDBL_EXPBIT0_WORD (__LDBL_MANT_DIG__ == 64 ? 2 : 3)
#define LDBL_EXPBIT0_BIT (__LDBL_MANT_DIG__ == 64 ? 0 : 16)
#define TYPEOF_STRUCT_STAT_ST_ATIM_IS_STRUCT_TIMESPEC 1
#define USE_POSIX_THREADS 1
#define GNULIB_FILENAMECAT 1
#define GNULIB_XALLOC 1
#define GNULIB_XALLOC_DIE 1
#define CHECK_SNPRINTF_POSIX 1
#define CHECK_VSNPRINTF_POSIX 1
#define GNULIB_TEST_GETOPT_GNU 1
#define GNULIB_TEST_CLOEXEC 1
#define GNULIB_TEST_DUP3 1
#define GNULIB_TEST_PIPE2 1
#define GNULIB_TEST_SOCKET 1
#define HAVE_ALIGNED_ALLOC 1
#define HAVE_C_BOOL 1
#define HAVE_DECL_ALARM 1
#define HAVE_FDOPENDIR 1
#define HAVE_GETEGID 1
#define HAVE_GETEUID 1
#define HAVE_GETGID 1
#define HAVE_GETGROUPS 1
#define HAVE_GETGROUPLIST 1
#define HAVE_GETRLIMIT 1
#define HAVE_ICONV 1
#define HAVE_IF_NAMEINDEX 1
#define HAVE_INITSTATE 1
#define HAVE_IPV4 1
#define HAVE_IPV6 1
#define HAVE_ISNAND_IN_LIBC 1
#define HAVE_ISNANF_IN_LIBC 1
#define HAVE_ISNANL_IN_LIBC 1
#define HAVE_LANGINFO_CODESET 1
#define HAVE_LCHMOD 1
#define HAVE_LUTIMES 1
#define HAVE_MAP_ANONYMOUS 1
#define HAVE_MEMALIGN 1
#define HAVE_MONETARY_H 1
#define HAVE_MPROTECT 1
#define HAVE_NET_IF_H 1
#define HAVE_NL_LANGINFO_L 1
#define HAVE_OPENAT 1
#define HAVE_POSIX_MEMALIGN 1
#define HAVE_PTHREAD_ATFORK 1
#define HAVE_PTHREAD_MUTEX_RECURSIVE 1
#define HAVE_PTHREAD_RWLOCK 1
#define HAVE_PTHREAD_RWLOCK_RDLOCK_PREFER_WRITER 1
#define HAVE_SEMAPHORE_H 1
#define HAVE_SETMNTENT 1
#define HAVE_SETRLIMIT 1
#define HAVE_SHUTDOWN 1
#define HAVE_STDINT_H 1
#define HAVE_STRFMON_L 1
#define HAVE_STRINGS_H 1
#define HAVE_STRUCT_STAT_ST_ATIM_TV_NSEC 1
#define HAVE_STRUCT_TM_TM_GMTOFF 1
#define HAVE_STRUCT_TM_TM_ZONE 1
#define HAVE_SYMLINK 1
#define HAVE_SYS_MMAN_H 1
#define HAVE_SYS_RESOURCE_H 1
#define HAVE_SYS_WAIT_H 1
#define HAVE_TSEARCH 1
#define HAVE_UNISTD_H 1
#define HAVE_UNIXSOCKET 1
#define HAVE_UTIMENSAT 1
#define HAVE_WINT_T 1
#define HAVE_WORKING_DUPLOCALE 1
#define HAVE_WORKING_NEWLOCALE 1
#define HAVE_WORKING_USELOCALE 1

#define _GL_GNUC_PREREQ(major, minor) 0
#define _GL_INLINE static inline
#define _GL_EXTERN_INLINE static inline
#define _GL_INLINE_HEADER_BEGIN
#define _GL_INLINE_HEADER_END
#define _GL_CMP(a, b) (((a) > (b)) - ((a) < (b)))
#define _GL_UNUSED
#define _GL_ARG_NONNULL(list)
#define _GL_ASYNC_SAFE
#define _GL_ATTRIBUTE_ALLOC_SIZE(list)
#define _GL_ATTRIBUTE_COLD
#define _GL_ATTRIBUTE_CONST
#define _GL_ATTRIBUTE_DEALLOC(function, index)
#define _GL_ATTRIBUTE_DEALLOC_FREE
#define _GL_ATTRIBUTE_DEPRECATED
#define _GL_ATTRIBUTE_FALLTHROUGH
#define _GL_ATTRIBUTE_FORMAT(list)
#define _GL_ATTRIBUTE_MALLOC
#define _GL_ATTRIBUTE_MAYBE_UNUSED
#define _GL_ATTRIBUTE_NODISCARD
#define _GL_ATTRIBUTE_NOINLINE __attribute__((noinline))
#define _GL_ATTRIBUTE_NONNULL(list)
#define _GL_ATTRIBUTE_PURE
#define _GL_ATTRIBUTE_RETURNS_NONNULL

/* gnulib's own headers would add these. */
#include <assert.h>
#include <errno.h>
#include <stdalign.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <wchar.h>
#define btoc32 btowc
#define c32tob wctob
#define O_BINARY 0
#define O_TEXT 0
#define _(text) text

/* Some tests expect more of glibc than of other libraries. */
#ifndef __GLIBC__
#define __GLIBC__ 2
#define __GLIBC_MINOR__ 36
#endif
#endif
