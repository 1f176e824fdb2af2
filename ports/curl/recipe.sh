about='Client for HTTP and other protocols'
release=bookworm
package=curl
debian_patches='after=libnss-pem except=90_gnutls except=99_nss'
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
