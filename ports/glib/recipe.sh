title=GLib
about='GLib, GObject and GIO'
release=bookworm
package=glib2.0
debian_patches='all except=debian/ except=01_gettext'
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
