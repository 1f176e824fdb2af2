about='Encryption, signatures and password hashing'
tools='autoreconf=autoconf automake=automake libtoolize=libtool'
build() {
  # Its autogen.sh would download files.
  autoreconf --install
  configure --disable-dependency-tracking
  make install
}
