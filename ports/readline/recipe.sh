title='GNU Readline'
about='Line editing and history'
release=trixie
package=readline
archive=readline_8.2.orig.tar.gz
sha256=3feb7171f16a84ee82ca18a36d7b9be109a52c04f492a053331d7d1095007c35
license=GPL-3.0-or-later
license_files=COPYING
depends=ncurses

build() {
  configure --disable-shared --disable-install-examples --with-curses
  make install "DESTDIR=$DESTDIR"
  # Builds link with -lreadline alone, as they can with a shared library, and leave it out if that fails.
  "$AR" qL "$stage/lib/libreadline.a" "$prefix/lib/libncursesw.a"
}
