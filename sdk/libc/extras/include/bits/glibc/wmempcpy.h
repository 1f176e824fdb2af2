#ifndef BACKTAB_OWN_WMEMPCPY
#ifdef __cplusplus
inline namespace __backtab {
#endif
wchar_t *wmempcpy(wchar_t *, const wchar_t *, size_t);
#ifdef __cplusplus
}
#endif
#endif
