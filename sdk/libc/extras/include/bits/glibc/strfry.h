#ifndef BACKTAB_OWN_STRFRY
char *strfry(char *);
#endif
