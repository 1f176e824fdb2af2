#ifndef BACKTAB_OWN_WIDTHS
#ifndef BOOL_WIDTH
#define BOOL_WIDTH 1
#endif
/* Programs with fonts have a default for this name. */
#if !defined(CHAR_WIDTH) &&                                                         \
    (defined(BACKTAB_GLIBC_BEHAVIOR) || defined(__STDC_WANT_IEC_60559_BFP_EXT__) || \
     (defined(__STDC_VERSION__) && __STDC_VERSION__ > 201710L))
#define CHAR_WIDTH 8
#endif
#ifndef SCHAR_WIDTH
#define SCHAR_WIDTH 8
#endif
#ifndef UCHAR_WIDTH
#define UCHAR_WIDTH 8
#endif
#ifndef SHRT_WIDTH
#define SHRT_WIDTH 16
#endif
#ifndef USHRT_WIDTH
#define USHRT_WIDTH 16
#endif
#ifndef INT_WIDTH
#define INT_WIDTH 32
#endif
#ifndef UINT_WIDTH
#define UINT_WIDTH 32
#endif
#ifndef LONG_WIDTH
#define LONG_WIDTH 32
#endif
#ifndef ULONG_WIDTH
#define ULONG_WIDTH 32
#endif
#ifndef LLONG_WIDTH
#define LLONG_WIDTH 64
#endif
#ifndef ULLONG_WIDTH
#define ULLONG_WIDTH 64
#endif
#ifndef BOOL_MAX
#define BOOL_MAX 1
#endif
#endif
