about='JSON parser'
tools=cmake=cmake
build() {
  cmake_install . -DJANSSON_{BUILD_DOCS,EXAMPLES}=OFF -DJANSSON_WITHOUT_TESTS=ON
}
