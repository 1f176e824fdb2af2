about='ZeroMQ message sockets'
package=zeromq3
depends=libsodium
build() {
  # It skips the checks for these features when it cross-compiles.
  cmake_install . -DBUILD_SHARED=OFF -DBUILD_TESTS=OFF -DWITH_DOCS=OFF -DZMQ_HAVE_GETRANDOM=1 \
    -DZMQ_HAVE_{O,SOCK,EVENTFD}_CLOEXEC=1 -DZMQ_HAVE_{SO_KEEPALIVE,TCP_KEEP{CNT,IDLE,INTVL}}=1
}
