title=LZ4
about='LZ4 compression'
release=bookworm
package=lz4
debian_patches='after=optimize-to-O2'
license=BSD-2-Clause
license_files='LICENSE lib/LICENSE'
prebuilt=yes

build() {
  # In this version, install depends on the shared library in spite of the option.
  make -C lib liblz4.a
  make -C lib install BUILD_SHARED=no --assume-old=lib
}
