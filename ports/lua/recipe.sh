title=Lua
about='The Lua interpreter'
release=bookworm
package=lua5.4
archive=lua5.4_5.4.4.orig.tar.gz
sha256=164c7849653b80ae67bec4b7473b884bf5cc8d2dca05653475ec2ed27b9ebf61
license=MIT
license_files=doc/readme.html

programs() {
  make posix "MYCFLAGS=$CFLAGS"
  finish src/lua
}
