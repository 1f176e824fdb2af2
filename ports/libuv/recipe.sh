about='Event loop and asynchronous I/O'
release=bookworm
package=libuv1
debian_patches=all
license=MIT
license_files='LICENSE LICENSE-docs'
prebuilt=yes
tools='autoreconf=autoconf automake=automake libtoolize=libtool'

build() {
  ./autogen.sh
  configure --disable-dependency-tracking
  make install
}

programs() {
  make test/run-tests
  mv test/run-tests "$out/uv_run_tests_a.wasm"
}
