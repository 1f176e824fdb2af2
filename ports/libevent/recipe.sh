about='Event loop, without its OpenSSL part'
build() {
  configure --disable-openssl --disable-samples --disable-libevent-regress --disable-dependency-tracking
  make install
}
