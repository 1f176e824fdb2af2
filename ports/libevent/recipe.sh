about='Event loop, without its OpenSSL part'
release=bookworm
package=libevent
archive=libevent_2.1.12-stable.orig.tar.gz
sha256=92e6de1be9ec176428fd2367677e61ceffc2ee1cb119035037a27d346b0403bb
license=BSD-3-Clause
license_files=LICENSE
code='*.c'
prebuilt=yes

build() {
  configure --disable-openssl --disable-samples --disable-libevent-regress --disable-dependency-tracking
  make install
}
