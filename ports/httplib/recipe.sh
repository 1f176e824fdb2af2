fetch cpp-httplib
compile -isystem "$sources/cpp-httplib" "$gallery/httplib/guest_book.cc" -o guest_book.wasm
finish guest_book.wasm
