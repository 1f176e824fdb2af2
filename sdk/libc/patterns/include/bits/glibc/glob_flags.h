#ifndef BACKTAB_OWN_GLOB_FLAGS
#ifndef GLOB_MAGCHAR
#define GLOB_MAGCHAR (1 << 8)
#endif
#ifndef GLOB_ALTDIRFUNC
#define GLOB_ALTDIRFUNC (1 << 9)
#endif
#ifndef GLOB_BRACE
#define GLOB_BRACE (1 << 10)
#endif
#ifndef GLOB_NOMAGIC
#define GLOB_NOMAGIC (1 << 11)
#endif
#ifndef GLOB_ONLYDIR
#define GLOB_ONLYDIR (1 << 13)
#endif
#ifndef GLOB_ABEND
#define GLOB_ABEND GLOB_ABORTED
#endif
#endif
