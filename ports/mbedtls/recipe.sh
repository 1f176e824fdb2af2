about='Small TLS library'
build() {
  make -C library static
  cp -R include/{mbedtls,psa} "$stage/include"
  cp library/*.a "$stage/lib"
}
