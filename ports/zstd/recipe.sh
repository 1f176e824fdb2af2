title=Zstandard
about='Zstandard compression'
release=trixie
package=libzstd
debian_patches=cve
license='(BSD-3-Clause OR GPL-2.0-only)'
license_files='LICENSE COPYING'
prebuilt=yes

build() {
  make -C lib install-static install-includes install-pc ZSTD_NO_ASM=1
}
