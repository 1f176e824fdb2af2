title='GNU Readline'
about='Line editing and history'
release=trixie
package=readline
debian_patches='after=rlfe-fix-ftbfs'
license=GPL-3.0-or-later
license_files=COPYING
depends=ncurses

build() {
  configure --disable-shared --disable-install-examples --with-curses
  make install "DESTDIR=$DESTDIR"
  # Builds link with -lreadline alone, as they can with a shared library, and leave it out if that fails.
  "$AR" qL "$stage/lib/libreadline.a" "$prefix/lib/libncursesw.a"
}
