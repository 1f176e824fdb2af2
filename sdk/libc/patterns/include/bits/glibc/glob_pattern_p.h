#if !defined(BACKTAB_OWN_GLOB_PATTERN_P) && !defined(glob_pattern_p)
#ifdef __cplusplus
inline namespace __backtab {
#endif
int glob_pattern_p(const char *, int);
#ifdef __cplusplus
}
#endif
#endif
