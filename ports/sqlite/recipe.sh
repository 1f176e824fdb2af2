title=SQLite
about='SQL database in a file'
release=bookworm
package=sqlite3
archive=sqlite3_3.40.1.orig.tar.xz
sha256=aaa776260ab4dc976db34aa7891819484c8676b5b2783123ebc6301e2ca5d655
license=blessing
license_files=LICENSE.md
prebuilt=yes
tools=tclsh=tcl

build() {
  configure --disable-tcl --disable-readline --disable-load-extension
  make lib_install sqlite3.pc
  cp sqlite3.h sqlite3ext.h "$stage/include"
  cp sqlite3.pc "$stage/lib/pkgconfig"
}
