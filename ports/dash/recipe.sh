about='The POSIX shell'
release=bookworm
package=dash
archive=dash_0.5.12.orig.tar.gz
sha256=6a474ac46e8b0b32916c4c60df694c82058d3297d8b385b74508030ca4a8f28a
license='BSD-3-Clause AND GPL-2.0-or-later'
license_files=COPYING
code='src/**/*.c'

build() {
  configure
}

programs() {
  make
  mkdir "$out/bin"
  mv src/dash "$out/bin/sh"
}
