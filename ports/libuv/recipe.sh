about='Event loop and asynchronous I/O'
package=libuv1
tools='autoreconf=autoconf automake=automake libtoolize=libtool'
build() {
  ./autogen.sh
  configure --disable-dependency-tracking
  make install
}
