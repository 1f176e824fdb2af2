title=GLib
about='GLib, GObject and GIO'
release=bookworm
package=glib2.0
archive=glib2.0_2.74.6.orig.tar.xz
sha256=069cf7e51cd261eb163aaf06c8d1754c6835f31252180aff5814e5afc7757fbc
license=LGPL-2.1-or-later
license_files=COPYING
depends='libffi pcre2 zlib'
tools='meson=meson ninja=ninja-build pkg-config=pkgconf'

build() {
  meson setup backtab-build --buildtype=plain --wrap-mode=nodownload -Dtests=false -Dnls=disabled \
    -Dglib_debug=disabled
  meson compile -C backtab-build "$MAKEFLAGS"
  meson install -C backtab-build
}

programs() {
  mkdir -p backtab-tests/tests "$out/glib"
  make -C backtab-tests -f "$port/tests.mk" glib=..
  mv backtab-tests/tests "$out/glib"
  finish backtab-tests/gio-echo-server
}
