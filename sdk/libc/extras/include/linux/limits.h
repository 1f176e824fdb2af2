/* Sources of earlier releases expect <limits.h> from this header. */
#include <limits.h>
#undef NGROUPS_MAX
#include_next <linux/limits.h>
