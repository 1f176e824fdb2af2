#ifndef BACKTAB_OWN_MEMFROB
#ifdef __cplusplus
inline namespace __backtab {
#endif
void *memfrob(void *, size_t);
#ifdef __cplusplus
}
#endif
#endif
