title=Expat
about='XML parser'
release=bookworm
package=expat
archive=expat_2.5.0.orig.tar.gz
sha256=ab00ee05c7067fd10a35c5d2a4922ebba746ddd50ff83b79c828da17bbdf1757
license=MIT
license_files=COPYING
tools=cmake=cmake

build() {
  cmake_install expat -DEXPAT_BUILD_{TOOLS,EXAMPLES,TESTS,DOCS}=OFF
}
