// With wolfSSL, MariaDB's header discards ssl_crl and ssl_crlpath without a word, and the server
// would accept revoked certificates. tls.cc implements both.
#pragma push_macro("HAVE_WOLFSSL")
#undef HAVE_WOLFSSL
#include_next <sslopt-case.h>
#pragma pop_macro("HAVE_WOLFSSL")
