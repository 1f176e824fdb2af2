title='GNU make'
about='GNU make'
# Debian 12's source has no configure script, and Autoconf cannot generate one from it.
release=trixie
package=make-dfsg
archive=make-dfsg_4.4.1.orig.tar.xz
sha256=3b16b00ea1079af9f8096bbc71ff7cc00c249fc6a862003da3c42308a0adb0fe
license=GPL-3.0-or-later
license_files=COPYING

build() {
  # Debian has removed the manual, whose directory configure expects.
  mkdir -p doc
  touch doc/Makefile.in
  configure --disable-nls --disable-load --without-guile make_cv_synchronous_posix_spawn=yes
  make -C lib
}

programs() {
  make make
  mkdir "$out/bin"
  mv make "$out/bin"
}
