about='Event loop, without its OpenSSL part'
release=bookworm
package=libevent
debian_patches='after=add_bytes_noop'
license=BSD-3-Clause
license_files=LICENSE
code='*.c'
prebuilt=yes

build() {
  configure --disable-openssl --disable-samples --disable-libevent-regress --disable-dependency-tracking
  make install
}
