about='Deflate and gzip compression'
release=bookworm
package=zlib
archive=zlib_1.2.13.dfsg.orig.tar.bz2
sha256=71feb7947e3c00ef125f83b79a4e529bde31171e5babe48b391f06758d1ab0a1
license=Zlib
license_files=LICENSE
code='*.c'
prebuilt=yes
tools=bzip2=bzip2

build() {
  configure --static
  make install
}
