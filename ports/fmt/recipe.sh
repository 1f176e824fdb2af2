title='{fmt}'
about='Text formatting for C++'
release=trixie
package=fmtlib
debian_patches='after=Sphinx-7'
license=MIT
license_files=LICENSE.rst
tools=cmake=cmake

build() {
  cmake_install . -DFMT_{DOC,TEST}=OFF
}
