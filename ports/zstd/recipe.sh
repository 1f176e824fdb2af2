title=Zstandard
about='Zstandard compression'
release=bookworm
package=libzstd
debian_patches='after=kfreebsd'
license='(BSD-3-Clause OR GPL-2.0-only)'
license_files='LICENSE COPYING'
prebuilt=yes

build() {
  make -C lib install-static install-includes install-pc ZSTD_NO_ASM=1
}
