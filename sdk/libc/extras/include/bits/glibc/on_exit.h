#ifndef BACKTAB_OWN_ON_EXIT
#ifdef __cplusplus
inline namespace __backtab {
#endif
int on_exit(void (*)(int, void *), void *);
#ifdef __cplusplus
}
#endif
#endif
