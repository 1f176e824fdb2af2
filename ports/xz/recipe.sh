title='XZ Utils'
about='liblzma: xz and LZMA compression'
release=bookworm
package=xz-utils
debian_patches='after=Add-da.po'
license=LicenseRef-public-domain
license_files=COPYING

build() {
  configure --disable-nls --disable-dependency-tracking
  make -C src/liblzma install
}
