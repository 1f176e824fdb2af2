// Answers each HTTPS request with the protocol version and cipher suite of its connection.
//
// Usage: serve CERTIFICATE.pem KEY.pem PORT
#include <array>
#include <cstdio>
#include <string>

#include "tls.h"

namespace {

constexpr size_t kMaxRequestSize = 16384;

// Serves one accepted connection. Returns 0 or an error of Mbed TLS.
int Answer(Endpoint& server) {
  if (const int result = server.Handshake(); result < 0) return result;
  std::string request;
  while (request.find("\r\n\r\n") == std::string::npos) {
    if (request.size() > kMaxRequestSize) return MBEDTLS_ERR_SSL_BUFFER_TOO_SMALL;
    std::array<unsigned char, 1024> buffer{};
    const int count = mbedtls_ssl_read(&server.ssl, buffer.data(), buffer.size());
    if (count <= 0) return count;
    request.append(buffer.begin(), buffer.begin() + count);
  }
  const std::string security = std::string(mbedtls_ssl_get_version(&server.ssl)) + ", " +
                               mbedtls_ssl_get_ciphersuite(&server.ssl) + "\n";
  std::printf("answering a request over %s", security.c_str());
  std::fflush(stdout);
  const int result =
      server.Send("HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\n\r\nHello over " + security);
  return result < 0 ? result : mbedtls_ssl_close_notify(&server.ssl);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4) {
    std::fprintf(stderr, "usage: serve CERTIFICATE.pem KEY.pem PORT\n");
    return 2;
  }
  Endpoint server(MBEDTLS_SSL_IS_SERVER, argv[1]);
  mbedtls_pk_context key;
  mbedtls_pk_init(&key);
  Check(argv[2], mbedtls_pk_parse_keyfile(&key, argv[2], nullptr));
  Check("configuration", mbedtls_ssl_conf_own_cert(&server.config, &server.certificates, &key));
  Check("configuration", mbedtls_ssl_setup(&server.ssl, &server.config));
  mbedtls_net_context listener;
  mbedtls_net_init(&listener);
  Check("listening", mbedtls_net_bind(&listener, "0.0.0.0", argv[3], MBEDTLS_NET_PROTO_TCP));
  std::printf("listening on port %s\n", argv[3]);
  std::fflush(stdout);
  for (;;) {
    Check("accepting", mbedtls_net_accept(&listener, &server.socket, nullptr, 0, nullptr));
    Succeeded("connection", Answer(server));
    mbedtls_net_free(&server.socket);
    Check("resetting", mbedtls_ssl_session_reset(&server.ssl));
  }
}
