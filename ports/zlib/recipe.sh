about='Deflate and gzip compression'
release=bookworm
package=zlib
debian_patches='after=use-dso-really'
license=Zlib
license_files=LICENSE
code='*.c'
prebuilt=yes
tools=bzip2=bzip2

build() {
  configure --static
  make install
}
