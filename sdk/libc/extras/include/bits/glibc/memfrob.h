#ifndef BACKTAB_OWN_MEMFROB
void *memfrob(void *, size_t);
#endif
