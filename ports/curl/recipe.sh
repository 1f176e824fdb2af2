about='Client for HTTP and other protocols'
release=bookworm
package=curl
archive=curl_7.88.1.orig.tar.gz
sha256=cdb38b72e36bc5d33d5b8810f8018ece1baa29a8f215b4495e495ded82bbf3c7
license=curl
license_files=COPYING
depends='openssl zlib'
# Its cluster file starts that server.
companions=https

build() {
  configure --with-openssl --with-ca-bundle=/etc/ssl/certs/ca-certificates.crt --disable-ntlm-wb \
    --disable-manual --disable-dependency-tracking
  make install
}

programs() {
  rm -f src/curl
  make -C src curl
  finish src/curl
}
