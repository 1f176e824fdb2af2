about='LZ4 compression'
build() {
  # In this version, install depends on the shared library in spite of the option.
  make -C lib liblz4.a
  make -C lib install BUILD_SHARED=no --assume-old=lib
}
