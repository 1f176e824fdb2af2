title=Argon2
about='The password hash Argon2'
release=trixie
package=argon2
debian_patches='after=ldflags'
license='CC0-1.0 OR Apache-2.0'
license_files=LICENSE

build() {
  # Its Makefile uses this machine's ar. Threads take turns, so they would not make it faster.
  # shellcheck disable=SC2086
  "$CC" $CFLAGS -Iinclude -DARGON2_NO_THREADS -c src/{argon2,blake2/blake2b,core,encoding,ref}.c
  "$AR" rcs "$stage/lib/libargon2.a" ./*.o
  make libargon2.pc PREFIX="$prefix" ARGON2_VERSION=20190702
  cp libargon2.pc "$stage/lib/pkgconfig"
  cp include/argon2.h "$stage/include"
}
