about='GLib, GObject and GIO'
package=glib2.0
depends='libffi pcre2 zlib'
tools='meson=meson ninja=ninja-build'
build() {
  meson setup backtab-build --buildtype=plain --wrap-mode=nodownload -Dtests=false -Dnls=disabled \
    -Dglib_debug=disabled
  meson compile -C backtab-build "$MAKEFLAGS"
  meson install -C backtab-build
}
