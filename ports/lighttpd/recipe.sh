about='Web server, with its modules linked in'
release=bookworm
package=lighttpd
archive=lighttpd_1.4.69.orig.tar.xz
sha256=16ac8db95e719629ba61949b99f8a26feba946a81d185215b28379bb4116b0b4
license=BSD-3-Clause
license_files=COPYING
code='src/**/*.{c,h}'
depends=pcre2
tools='meson=meson ninja=ninja-build pkg-config=pkgconf'
example="{ site: { 'index.html': 'Hello' } }"

build() {
  # A static build of lighttpd takes the list of its modules from this file.
  printf 'PLUGIN_INIT(mod_%s)\n' rewrite redirect access indexfile staticfile >plugin-static.h
  meson setup backtab-build --buildtype=plain --wrap-mode=nodownload -Dbuild_static=true \
    -Dwith_zlib=disabled "-Dc_args=$CFLAGS -I.."
}

programs() {
  meson compile -C backtab-build "$MAKEFLAGS" src/lighttpd:executable
  finish backtab-build/src/lighttpd
}
