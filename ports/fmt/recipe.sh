title='{fmt}'
about='Text formatting for C++'
release=trixie
package=fmtlib
archive=fmtlib_10.1.1+ds1.orig.tar.gz
sha256=7000f214d2628f04174822f8048c573f1608194408d7931121595a03f1c18a17
license=MIT
license_files=LICENSE.rst
tools=cmake=cmake

build() {
  cmake_install . -DFMT_{DOC,TEST}=OFF
}
