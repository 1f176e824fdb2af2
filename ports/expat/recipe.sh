title=Expat
about='XML parser'
release=bookworm
package=expat
debian_patches='after=fix-expat-cmake'
license=MIT
license_files=COPYING
tools=cmake=cmake

build() {
  cmake_install expat -DEXPAT_BUILD_{TOOLS,EXAMPLES,TESTS,DOCS}=OFF
}
