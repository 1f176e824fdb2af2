about='PNG images'
release=trixie
package=libpng1.6
debian_patches='after=libpng-config'
license=libpng-2.0
license_files=LICENSE
depends=zlib
tools=cmake=cmake

build() {
  cmake_install . -DPNG_{SHARED,TESTS,TOOLS,HARDWARE_OPTIMIZATIONS}=OFF
}
