about='XML parser'
tools=cmake=cmake
build() {
  cmake_install expat -DEXPAT_BUILD_{TOOLS,EXAMPLES,TESTS,DOCS}=OFF
}
