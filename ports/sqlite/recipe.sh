about='SQL database in a file'
package=sqlite3
tools=tclsh=tcl
build() {
  configure --disable-tcl --disable-readline --disable-load-extension
  make lib_install sqlite3.pc
  cp sqlite3.h sqlite3ext.h "$stage/include"
  cp sqlite3.pc "$stage/lib/pkgconfig"
}
