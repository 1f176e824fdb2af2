title=Asio
about='Asio without Boost: networking in headers'
release=bookworm
package=libasio-dev
form=binary
archive=a/asio/libasio-dev_1.22.1-1_all.deb
sha256=d55e7b0773dcd4385b366b888415908902a2b3483dcb1bb193d6565b38c03af0
license=BSL-1.0
license_files=usr/share/doc/libasio-dev/copyright

build() {
  mv usr/include/* "$stage/include"
}

programs() {
  # With clang, this version looks for coroutines in <experimental/coroutine>, on any system.
  compile -DASIO_HAS_CO_AWAIT "$port/clock.cc" -o "$out/clock.wasm"
}
