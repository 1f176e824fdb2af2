#if !defined(BACKTAB_OWN_GLOB_PATTERN_P) && !defined(glob_pattern_p)
int glob_pattern_p(const char *, int);
#endif
