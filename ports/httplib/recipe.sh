title=cpp-httplib
about='HTTP server and client in one header'
release=bookworm
package=cpp-httplib
debian_patches=all
license=MIT
license_files=LICENSE

build() {
  cp httplib.h "$stage/include"
}

programs() {
  compile "$port/guest_book.cc" -o "$out/guest_book.wasm"
}
