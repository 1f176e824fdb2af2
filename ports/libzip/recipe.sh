about='ZIP archives'
release=trixie
package=libzip
debian_patches=all
license=BSD-3-Clause
license_files=LICENSE
depends=zlib
tools=cmake=cmake

build() {
  cmake_install . -DBUILD_{TOOLS,REGRESS,OSSFUZZ,EXAMPLES,DOC}=OFF \
    -DENABLE_{COMMONCRYPTO,GNUTLS,MBEDTLS,OPENSSL,BZIP2,LZMA,ZSTD}=OFF
}
