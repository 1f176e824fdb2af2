// pgcrypto names Blowfish and CAST5, which the port openssl-small leaves out. Using one is the same
// error as with any OpenSSL 3 that has not loaded its legacy provider.
#include <openssl/types.h>

static inline const EVP_CIPHER* NoCipher(void) { return 0; }

#define EVP_bf_cbc NoCipher
#define EVP_bf_cfb NoCipher
#define EVP_bf_ecb NoCipher
#define EVP_cast5_cbc NoCipher
#define EVP_cast5_ecb NoCipher
