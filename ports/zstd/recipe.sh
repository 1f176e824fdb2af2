about='Zstandard compression'
package=libzstd
build() {
  make -C lib install-static install-includes install-pc ZSTD_NO_ASM=1
}
