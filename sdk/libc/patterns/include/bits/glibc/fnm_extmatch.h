#if !defined(BACKTAB_OWN_FNM_EXTMATCH) && !defined(FNM_EXTMATCH)
#define FNM_EXTMATCH (1 << 5)
#endif
