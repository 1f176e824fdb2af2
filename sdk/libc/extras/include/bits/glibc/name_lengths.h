#ifndef BACKTAB_OWN_NAME_LENGTHS
#ifndef _D_EXACT_NAMLEN
#define _D_EXACT_NAMLEN(entry) __builtin_strlen((entry)->d_name)
#endif
#ifndef _D_ALLOC_NAMLEN
#define _D_ALLOC_NAMLEN(entry) (_D_EXACT_NAMLEN(entry) + 1)
#endif
#endif
