title=Asio
about='Asio without Boost: networking in headers'
release=bookworm
package=libasio-dev
form=binary
license=BSL-1.0
license_files=usr/share/doc/libasio-dev/copyright

build() {
  mv usr/include/* "$stage/include"
}

programs() {
  # With clang, this version looks for coroutines in <experimental/coroutine>, on any system.
  compile -DASIO_HAS_CO_AWAIT "$port/clock.cc" -o "$out/clock.wasm"
}
