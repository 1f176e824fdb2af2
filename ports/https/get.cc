// Fetches a page by HTTPS and prints it, if the server's certificate is one of a given authority.
//
// Usage: get CA.pem HOST PORT PATH
#include <array>
#include <cstdio>
#include <string>

#include "tls.h"

int main(int argc, char** argv) {
  if (argc != 5) {
    std::fprintf(stderr, "usage: get CA.pem HOST PORT PATH\n");
    return 2;
  }
  const char* host = argv[2];
  Endpoint client(MBEDTLS_SSL_IS_CLIENT, argv[1]);
  mbedtls_ssl_conf_ca_chain(&client.config, &client.certificates, nullptr);
  mbedtls_ssl_conf_authmode(&client.config, MBEDTLS_SSL_VERIFY_REQUIRED);
  Check("configuration", mbedtls_ssl_setup(&client.ssl, &client.config));
  Check(host, mbedtls_ssl_set_hostname(&client.ssl, host));
  Check(host, mbedtls_net_connect(&client.socket, host, argv[3], MBEDTLS_NET_PROTO_TCP));
  Check(host, client.Handshake());
  Check("sending",
        client.Send("GET " + std::string(argv[4]) + " HTTP/1.0\r\nHost: " + host + "\r\n\r\n"));
  std::array<unsigned char, 16384> buffer{};
  for (;;) {
    const int count = mbedtls_ssl_read(&client.ssl, buffer.data(), buffer.size());
    if (count == 0 || count == MBEDTLS_ERR_SSL_PEER_CLOSE_NOTIFY) return 0;
    Check("receiving", count);
    std::fwrite(buffer.data(), 1, static_cast<size_t>(count), stdout);
  }
}
