# The headers are in a binary package, which need not be installed.
"$root/sdk/fetch-debian-source.sh" --binary libasio-dev headers
# With clang, this version looks for coroutines in <experimental/coroutine>, on any system.
compile -DASIO_HAS_CO_AWAIT -isystem headers/usr/include "$gallery/asio/clock.cc" -o clock.wasm
finish clock.wasm
