title=ZeroMQ
about='ZeroMQ message sockets'
release=bookworm
package=zeromq3
debian_patches=all
license=LGPL-3.0-or-later
license_files='COPYING COPYING.LESSER'
tools=cmake=cmake
depends=libsodium

build() {
  # It skips the checks for these features when it cross-compiles.
  cmake_install . -DBUILD_SHARED=OFF -DBUILD_TESTS=OFF -DWITH_DOCS=OFF -DZMQ_HAVE_GETRANDOM=1 \
    -DZMQ_HAVE_{O,SOCK,EVENTFD}_CLOEXEC=1 -DZMQ_HAVE_{SO_KEEPALIVE,TCP_KEEP{CNT,IDLE,INTVL}}=1
}

programs() {
  local name
  for name in server client; do
    compile "$port/$name.cc" -lzmq -lsodium -o "$out/zeromq-$name.wasm"
  done
}
