#ifndef BACKTAB_OWN_EXECVEAT
#ifdef __cplusplus
inline namespace __backtab {
#endif
int execveat(int, const char *, char *const[], char *const[], int);
#ifdef __cplusplus
}
#endif
#endif
