#ifndef BACKTAB_OWN_ON_EXIT
int on_exit(void (*)(int, void *), void *);
#endif
