#ifndef BACKTAB_OWN_WMEMPCPY
wchar_t *wmempcpy(wchar_t *, const wchar_t *, size_t);
#endif
