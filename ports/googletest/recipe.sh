title=GoogleTest
about='Test framework for C++, with GoogleMock'
release=bookworm
package=googletest
debian_patches=cve
license=BSD-3-Clause
license_files=LICENSE
tools=cmake=cmake

build() {
  cmake_install .
}
