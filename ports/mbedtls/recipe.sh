title='Mbed TLS'
about='Small TLS library'
release=bookworm
package=mbedtls
archive=mbedtls_2.28.3.orig.tar.gz
sha256=3b4953aa55a681e084d31892d9904cc5328d6b4958ea57b90ae4b4f94ae69a8d
license=Apache-2.0
license_files=LICENSE

build() {
  make -C library static
  cp -R include/{mbedtls,psa} "$stage/include"
  cp library/*.a "$stage/lib"
}
