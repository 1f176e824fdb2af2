about='liblzma: xz and LZMA compression'
package=xz-utils
build() {
  configure --disable-nls --disable-dependency-tracking
  make -C src/liblzma install
}
