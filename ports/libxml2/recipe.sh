about='XML parser with XPath and schemas'
release=trixie
package=libxml2
archive=libxml2_2.12.7+dfsg+really2.9.14.orig.tar.xz
sha256=4fe913dec8b1ab89d13b489b419a8203176ea39e931eaa0d25b17eafb9c279e9
license=MIT
license_files=Copyright

build() {
  # Without compression, so that -lxml2 alone links.
  configure --disable-dependency-tracking --without-{python,zlib,lzma,modules}
  make -C include install
  make install-am bin_PROGRAMS= noinst_PROGRAMS=
}
