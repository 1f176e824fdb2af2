#ifndef BACKTAB_OWN_WCSCHRNUL
#ifdef __cplusplus
inline namespace __backtab {
#endif
wchar_t *wcschrnul(const wchar_t *, wchar_t);
#ifdef __cplusplus
}
#endif
#endif
