title='XZ Utils'
about='liblzma: xz and LZMA compression'
release=bookworm
package=xz-utils
archive=xz-utils_5.4.1.orig.tar.xz
sha256=5d9827aa1875b21c288f78864bb26d2650b436ea8d2cad364e4921eb6266a5a5
license=LicenseRef-public-domain
license_files=COPYING

build() {
  configure --disable-nls --disable-dependency-tracking
  make -C src/liblzma install
}
