#ifndef BACKTAB_OWN_GETDATE_R
int getdate_r(const char *, struct tm *);
#endif
