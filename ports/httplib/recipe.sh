title=cpp-httplib
about='HTTP server and client in one header'
release=bookworm
package=cpp-httplib
archive=cpp-httplib_0.11.4+ds.orig.tar.xz
sha256=8b1a5df569003b6a4f24c68489bbda5c64aec94697bdc9ebba5d79408b2ae7eb
license=MIT
license_files=LICENSE

build() {
  cp httplib.h "$stage/include"
}

programs() {
  compile "$port/guest_book.cc" -o "$out/guest_book.wasm"
}
