about='Event loop and asynchronous I/O'
release=bookworm
package=libuv1
archive=libuv1_1.44.2.orig.tar.gz
sha256=d79b4b06ef04be85fb890bf39d55942cc64c2e15fd14eaa32dae5dce94485484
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
