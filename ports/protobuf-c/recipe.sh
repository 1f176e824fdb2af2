about='The run-time library of Protocol Buffers for C'
release=bookworm
package=protobuf-c
archive=protobuf-c_1.4.1.orig.tar.gz
sha256=4cc4facd508172f3e0a4d3a8736225d472418aee35b4ad053384b137b220339f
license=BSD-2-Clause
license_files=LICENSE

build() {
  # shellcheck disable=SC2086
  "$CC" $CFLAGS -c protobuf-c/protobuf-c.c
  "$AR" rcs "$stage/lib/libprotobuf-c.a" protobuf-c.o
  install -D -m 644 -t "$stage/include/protobuf-c" protobuf-c/protobuf-c.h
}
