#if !defined(BACKTAB_OWN_CHAR8_T) && !defined(char8_t)
typedef unsigned char char8_t;
#endif
