#ifndef BACKTAB_OWN_MALLOPT
#ifndef M_MXFAST
#define M_MXFAST 1
#endif
#ifndef M_TRIM_THRESHOLD
#define M_TRIM_THRESHOLD (-1)
#endif
#ifndef M_TOP_PAD
#define M_TOP_PAD (-2)
#endif
#ifndef M_MMAP_THRESHOLD
#define M_MMAP_THRESHOLD (-3)
#endif
#ifndef M_MMAP_MAX
#define M_MMAP_MAX (-4)
#endif
#ifndef M_CHECK_ACTION
#define M_CHECK_ACTION (-5)
#endif
#ifndef M_PERTURB
#define M_PERTURB (-6)
#endif
#ifndef M_ARENA_TEST
#define M_ARENA_TEST (-7)
#endif
#ifndef M_ARENA_MAX
#define M_ARENA_MAX (-8)
#endif
#ifdef __cplusplus
inline namespace __backtab {
#endif
int mallopt(int, int);
#ifdef __cplusplus
}
#endif
#endif
