#ifndef BACKTAB_OWN_MONTHS
#ifndef ALTMON_1
#define ALTMON_1 0x2006f
#endif
#ifndef ALTMON_2
#define ALTMON_2 0x20070
#endif
#ifndef ALTMON_3
#define ALTMON_3 0x20071
#endif
#ifndef ALTMON_4
#define ALTMON_4 0x20072
#endif
#ifndef ALTMON_5
#define ALTMON_5 0x20073
#endif
#ifndef ALTMON_6
#define ALTMON_6 0x20074
#endif
#ifndef ALTMON_7
#define ALTMON_7 0x20075
#endif
#ifndef ALTMON_8
#define ALTMON_8 0x20076
#endif
#ifndef ALTMON_9
#define ALTMON_9 0x20077
#endif
#ifndef ALTMON_10
#define ALTMON_10 0x20078
#endif
#ifndef ALTMON_11
#define ALTMON_11 0x20079
#endif
#ifndef ALTMON_12
#define ALTMON_12 0x2007a
#endif
#ifndef _NL_ABALTMON_1
#define _NL_ABALTMON_1 0x20087
#endif
#ifndef _NL_ABALTMON_2
#define _NL_ABALTMON_2 0x20088
#endif
#ifndef _NL_ABALTMON_3
#define _NL_ABALTMON_3 0x20089
#endif
#ifndef _NL_ABALTMON_4
#define _NL_ABALTMON_4 0x2008a
#endif
#ifndef _NL_ABALTMON_5
#define _NL_ABALTMON_5 0x2008b
#endif
#ifndef _NL_ABALTMON_6
#define _NL_ABALTMON_6 0x2008c
#endif
#ifndef _NL_ABALTMON_7
#define _NL_ABALTMON_7 0x2008d
#endif
#ifndef _NL_ABALTMON_8
#define _NL_ABALTMON_8 0x2008e
#endif
#ifndef _NL_ABALTMON_9
#define _NL_ABALTMON_9 0x2008f
#endif
#ifndef _NL_ABALTMON_10
#define _NL_ABALTMON_10 0x20090
#endif
#ifndef _NL_ABALTMON_11
#define _NL_ABALTMON_11 0x20091
#endif
#ifndef _NL_ABALTMON_12
#define _NL_ABALTMON_12 0x20092
#endif
#endif
