#ifndef BACKTAB_OWN_WCSCHRNUL
wchar_t *wcschrnul(const wchar_t *, wchar_t);
#endif
