#ifndef BACKTAB_OWN_EXECVEAT
int execveat(int, const char *, char *const[], char *const[], int);
#endif
