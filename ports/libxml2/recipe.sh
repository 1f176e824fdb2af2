about='XML parser with XPath and schemas'
release=trixie
package=libxml2
debian_patches='after=xml2-config-fix'
license=MIT
license_files=Copyright

build() {
  # Without compression, so that -lxml2 alone links.
  configure --disable-dependency-tracking --without-{python,zlib,lzma,modules}
  make -C include install
  make install-am bin_PROGRAMS= noinst_PROGRAMS=
}
