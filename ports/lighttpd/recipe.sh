about='Web server, with its modules linked in'
kind=server
release=bookworm
package=lighttpd
debian_patches=all
license=BSD-3-Clause
license_files=COPYING
code='src/**/*.{c,h}'
depends=pcre2
tools='meson=meson ninja=ninja-build pkg-config=pkgconf'
example="{ site: { 'index.html': 'Hello' } }"

build() {
  # A static build of lighttpd takes the list of its modules from this file.
  printf 'PLUGIN_INIT(mod_%s)\n' rewrite redirect access indexfile staticfile >plugin-static.h
  # Its parser generator, which runs on this machine, is not valid in C23.
  meson setup backtab-build --buildtype=plain --wrap-mode=nodownload -Dbuild_static=true \
    -Dwith_zlib=disabled -Dbuild.c_std=gnu17 "-Dc_args=$CFLAGS -I.."
}

programs() {
  meson compile -C backtab-build "$MAKEFLAGS" src/lighttpd:executable
  finish backtab-build/src/lighttpd
}
