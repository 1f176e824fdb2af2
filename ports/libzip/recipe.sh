about='ZIP archives'
release=trixie
package=libzip
archive=libzip_1.11.3.orig.tar.xz
sha256=9509d878ba788271c8b5abca9cfde1720f075335686237b7e9a9e7210fe67c1b
license=BSD-3-Clause
license_files=LICENSE
depends=zlib
tools=cmake=cmake

build() {
  cmake_install . -DBUILD_{TOOLS,REGRESS,OSSFUZZ,EXAMPLES,DOC}=OFF \
    -DENABLE_{COMMONCRYPTO,GNUTLS,MBEDTLS,OPENSSL,BZIP2,LZMA,ZSTD}=OFF
}
