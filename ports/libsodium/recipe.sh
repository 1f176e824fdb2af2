about='Encryption, signatures and password hashing'
release=bookworm
package=libsodium
archive=libsodium_1.0.18.orig.tar.gz
sha256=d59323c6b712a1519a5daf710b68f5e7fde57040845ffec53850911f10a5d4f4
license=ISC
license_files=LICENSE
tools='autoreconf=autoconf automake=automake libtoolize=libtool'

build() {
  # Its autogen.sh would download files.
  autoreconf --install
  configure --disable-dependency-tracking
  make install
}
