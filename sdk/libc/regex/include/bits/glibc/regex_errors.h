#ifndef BACKTAB_OWN_REGEX_ERRORS
typedef int reg_errcode_t;
#ifndef REG_NOERROR
#define REG_NOERROR 0
#endif
#ifndef REG_EEND
#define REG_EEND 14
#endif
#ifndef REG_ESIZE
#define REG_ESIZE 15
#endif
#ifndef REG_ERPAREN
#define REG_ERPAREN 16
#endif
#endif
