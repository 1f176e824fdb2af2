// Without a certificate, the server makes one at each start. Its RSA key of 4,096 bits would take
// many seconds, and a key on the curve P-256 takes milliseconds. The server generates no other RSA
// keys.

#include <openssl/ec.h>
#include <openssl/evp.h>

extern "C" int __real_EVP_PKEY_keygen(EVP_PKEY_CTX* context, EVP_PKEY** key);

extern "C" int __wrap_EVP_PKEY_keygen(EVP_PKEY_CTX* context, EVP_PKEY** key) {
  if (!EVP_PKEY_CTX_is_a(context, "RSA")) return __real_EVP_PKEY_keygen(context, key);
  *key = EVP_EC_gen("P-256");
  return *key != nullptr;
}
