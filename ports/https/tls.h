// What the HTTPS client and server share: a TLS endpoint on Mbed TLS. Any failure during set-up
// exits the program.
#pragma once

#include <mbedtls/ctr_drbg.h>
#include <mbedtls/entropy.h>
#include <mbedtls/error.h>
#include <mbedtls/net_sockets.h>
#include <mbedtls/ssl.h>
#include <mbedtls/x509_crt.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <string_view>

// Prints the error if an operation of Mbed TLS has failed. Returns whether it succeeded.
inline bool Succeeded(const char* what, int result) {
  if (result >= 0) return true;
  std::array<char, 200> why{};
  mbedtls_strerror(result, why.data(), why.size());
  std::fprintf(stderr, "%s: %s\n", what, why.data());
  return false;
}

// Ends the program when an operation of Mbed TLS has failed.
inline void Check(const char* what, int result) {
  if (!Succeeded(what, result)) std::exit(1);
}

// One end of a TLS connection. It lives as long as the program.
struct Endpoint {
  // `role` is MBEDTLS_SSL_IS_CLIENT or MBEDTLS_SSL_IS_SERVER.
  Endpoint(int role, const char* certificate_file) {
    mbedtls_entropy_init(&entropy);
    mbedtls_ctr_drbg_init(&random);
    mbedtls_x509_crt_init(&certificates);
    mbedtls_ssl_config_init(&config);
    mbedtls_ssl_init(&ssl);
    mbedtls_net_init(&socket);
    Check("random numbers",
          mbedtls_ctr_drbg_seed(&random, mbedtls_entropy_func, &entropy, nullptr, 0));
    Check(certificate_file, mbedtls_x509_crt_parse_file(&certificates, certificate_file));
    Check("configuration", mbedtls_ssl_config_defaults(&config, role, MBEDTLS_SSL_TRANSPORT_STREAM,
                                                       MBEDTLS_SSL_PRESET_DEFAULT));
    mbedtls_ssl_conf_rng(&config, mbedtls_ctr_drbg_random, &random);
  }

  // Runs the handshake on the connected socket. Returns the result of Mbed TLS.
  int Handshake() {
    mbedtls_ssl_set_bio(&ssl, &socket, mbedtls_net_send, mbedtls_net_recv, nullptr);
    return mbedtls_ssl_handshake(&ssl);
  }

  // Sends all of `text`. Returns 0 or an error of Mbed TLS.
  int Send(std::string_view text) {
    while (!text.empty()) {
      const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
      const int count = mbedtls_ssl_write(&ssl, bytes, text.size());
      if (count < 0) return count;
      text.remove_prefix(static_cast<size_t>(count));
    }
    return 0;
  }

  mbedtls_entropy_context entropy{};
  mbedtls_ctr_drbg_context random{};
  mbedtls_x509_crt certificates{};
  mbedtls_ssl_config config{};
  mbedtls_ssl_context ssl{};
  mbedtls_net_context socket{};
};
