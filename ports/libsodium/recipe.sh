about='Encryption, signatures and password hashing'
release=bookworm
package=libsodium
debian_patches=all
license=ISC
license_files=LICENSE
tools='autoreconf=autoconf automake=automake libtoolize=libtool'

build() {
  # Its autogen.sh would download files.
  autoreconf --install
  configure --disable-dependency-tracking
  make install
}
