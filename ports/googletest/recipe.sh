title=GoogleTest
about='Test framework for C++, with GoogleMock'
release=bookworm
package=googletest
archive=googletest_1.12.1.orig.tar.gz
sha256=81964fe578e9bd7c94dfdb09c8e4d6e6759e19967e397dbea48d1c10e45d0df2
license=BSD-3-Clause
license_files=LICENSE
tools=cmake=cmake

build() {
  cmake_install .
}
