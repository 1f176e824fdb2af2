// The functions of wolfSSL that the link of the server replaces.

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>

// Without a certificate, the server makes one at each start. Its RSA key of 4,096 bits would take
// many seconds, and a key on the curve P-256 takes milliseconds. The server generates no other
// keys.
extern "C" int __wrap_wolfSSL_EVP_PKEY_keygen(EVP_PKEY_CTX* /*context*/, EVP_PKEY** key) {
  EC_KEY* pair = EC_KEY_new_by_curve_name(NID_X9_62_prime256v1);
  *key = EVP_PKEY_new();
  const bool is_made = EC_KEY_generate_key(pair) == 1 && EVP_PKEY_set1_EC_KEY(*key, pair) == 1;
  EC_KEY_free(pair);
  if (!is_made) EVP_PKEY_free(*key);
  return is_made ? 1 : 0;
}

extern "C" SSL_CTX* __real_wolfSSL_CTX_new(SSL_METHOD* method);

// Takes the cipher that the client prefers, as OpenSSL does. Accounts can require a certain one.
extern "C" SSL_CTX* __wrap_wolfSSL_CTX_new(SSL_METHOD* method) {
  SSL_CTX* context = __real_wolfSSL_CTX_new(method);
  if (context != nullptr) wolfSSL_CTX_UseClientSuites(context);
  return context;
}
