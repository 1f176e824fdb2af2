about='The run-time library of Protocol Buffers for C'
release=bookworm
package=protobuf-c
debian_patches=all
license=BSD-2-Clause
license_files=LICENSE

build() {
  # shellcheck disable=SC2086
  "$CC" $CFLAGS -c protobuf-c/protobuf-c.c
  "$AR" rcs "$stage/lib/libprotobuf-c.a" protobuf-c.o
  install -D -m 644 -t "$stage/include/protobuf-c" protobuf-c/protobuf-c.h
}
