#ifndef BACKTAB_OWN_PROTOCOLS_R
#ifdef __cplusplus
inline namespace __backtab {
#endif
int getprotobyname_r(const char *, struct protoent *, char *, size_t, struct protoent **);
int getprotobynumber_r(int, struct protoent *, char *, size_t, struct protoent **);
#ifdef __cplusplus
}
#endif
#endif
