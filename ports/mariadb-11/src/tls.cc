// The functions for TLS that the link of the server replaces.

#include <glob.h>
#include <wolfssl/openssl/ec.h>
#include <wolfssl/openssl/evp.h>
#include <wolfssl/openssl/ssl.h>

#include <cstdint>
#include <string>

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

namespace {

// MariaDB's SSL_INITERR_BAD_PATHS.
constexpr int kBadPaths = 4;

bool IsSet(const char* option) { return option != nullptr && *option != '\0'; }

// As with OpenSSL, every certificate of a client's chain needs a list, and those in a directory
// have the names that `openssl rehash` gives them.
bool LoadRevocationLists(SSL_CTX* context, const char* file, const char* directory) {
  const auto load = [context](const char* path) {
    return wolfSSL_CTX_LoadCRLFile(context, path, WOLFSSL_FILETYPE_PEM) == 1;
  };
  bool is_loaded = wolfSSL_CTX_EnableCRL(context, WOLFSSL_CRL_CHECK | WOLFSSL_CRL_CHECKALL) == 1;
  if (IsSet(file)) is_loaded = is_loaded && load(file);
  glob_t found = {};
  if (IsSet(directory)) glob((std::string(directory) + "/*.r[0-9]*").c_str(), 0, nullptr, &found);
  for (size_t i = 0; i < found.gl_pathc; ++i) is_loaded = is_loaded && load(found.gl_pathv[i]);
  globfree(&found);
  return is_loaded;
}

}  // namespace

// MariaDB's acceptor is a structure whose only member is the context.
extern "C" void free_vio_ssl_acceptor_fd(SSL_CTX** acceptor);
extern "C" SSL_CTX** __real_new_VioSSLAcceptorFd(const char* key, const char* certificate,
                                                 const char* ca_file, const char* ca_path,
                                                 const char* cipher, int* error,
                                                 const char* crl_file, const char* crl_path,
                                                 uint64_t versions);

// MariaDB itself refuses ssl_crl and ssl_crlpath when it is built with wolfSSL.
extern "C" SSL_CTX** __wrap_new_VioSSLAcceptorFd(const char* key, const char* certificate,
                                                 const char* ca_file, const char* ca_path,
                                                 const char* cipher, int* error,
                                                 const char* crl_file, const char* crl_path,
                                                 uint64_t versions) {
  SSL_CTX** acceptor = __real_new_VioSSLAcceptorFd(key, certificate, ca_file, ca_path, cipher,
                                                   error, nullptr, nullptr, versions);
  if (acceptor == nullptr || (!IsSet(crl_file) && !IsSet(crl_path))) return acceptor;
  if (LoadRevocationLists(*acceptor, crl_file, crl_path)) return acceptor;
  free_vio_ssl_acceptor_fd(acceptor);
  *error = kBadPaths;
  return nullptr;
}
