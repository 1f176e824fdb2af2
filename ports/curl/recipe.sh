about='Client for HTTP and other protocols'
depends='openssl zlib'
build() {
  configure --with-openssl --with-ca-bundle=/etc/ssl/certs/ca-certificates.crt --disable-ntlm-wb \
    --disable-manual --disable-dependency-tracking
  make install
}
