title=LZ4
about='LZ4 compression'
release=bookworm
package=lz4
archive=lz4_1.9.4.orig.tar.gz
sha256=0b0e3aa07c8c063ddf40b082bdf7e37a1562bda40a0ff5272957f3e987e0e54b
license=BSD-2-Clause
license_files='LICENSE lib/LICENSE'
prebuilt=yes

build() {
  # In this version, install depends on the shared library in spite of the option.
  make -C lib liblz4.a
  make -C lib install BUILD_SHARED=no --assume-old=lib
}
