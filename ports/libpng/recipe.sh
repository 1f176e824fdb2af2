about='PNG images'
release=trixie
package=libpng1.6
archive=libpng1.6_1.6.48.orig.tar.gz
sha256=b17e99026055727e8cba99160c3a9a7f9af788e9f786daeadded5a42243f1dd0
license=libpng-2.0
license_files=LICENSE
depends=zlib
tools=cmake=cmake

build() {
  cmake_install . -DPNG_{SHARED,TESTS,TOOLS,HARDWARE_OPTIMIZATIONS}=OFF
}
