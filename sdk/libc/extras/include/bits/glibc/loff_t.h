#if !defined(BACKTAB_OWN_LOFF_T) && !defined(loff_t)
#define loff_t off_t
#endif
