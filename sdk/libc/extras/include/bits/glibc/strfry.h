#ifndef BACKTAB_OWN_STRFRY
#ifdef __cplusplus
inline namespace __backtab {
#endif
char *strfry(char *);
#ifdef __cplusplus
}
#endif
#endif
