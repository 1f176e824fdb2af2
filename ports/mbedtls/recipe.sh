title='Mbed TLS'
about='Small TLS library'
release=bookworm
package=mbedtls
debian_patches=all
license=Apache-2.0
license_files=LICENSE

build() {
  make -C library static
  cp -R include/{mbedtls,psa} "$stage/include"
  cp library/*.a "$stage/lib"
}
