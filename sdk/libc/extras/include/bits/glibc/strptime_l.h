#ifndef BACKTAB_OWN_STRPTIME_L
char *strptime_l(const char *, const char *, struct tm *, locale_t);
#endif
