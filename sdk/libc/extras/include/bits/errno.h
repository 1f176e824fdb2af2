#include_next <bits/errno.h>

/* WASI's own error, for sources that mention it. No call fails with it. */
#define ENOTCAPABLE 1076
