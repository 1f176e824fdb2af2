title=Zstandard
about='Zstandard compression'
release=bookworm
package=libzstd
archive=libzstd_1.5.4+dfsg2.orig.tar.xz
sha256=8cf4bbb65e77ec348d052c8d6230eba66d435bddf64c8b5be2fcb16880c19953
license='(BSD-3-Clause OR GPL-2.0-only)'
license_files='LICENSE COPYING'
prebuilt=yes

build() {
  make -C lib install-static install-includes install-pc ZSTD_NO_ASM=1
}
