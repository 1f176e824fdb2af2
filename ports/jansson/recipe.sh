title=Jansson
about='JSON parser'
release=bookworm
package=jansson
archive=jansson_2.14.orig.tar.gz
sha256=c739578bf6b764aa0752db9a2fdadcfe921c78f1228c7ec0bb47fa804c55d17b
license=MIT
license_files=LICENSE
tools=cmake=cmake

build() {
  cmake_install . -DJANSSON_{BUILD_DOCS,EXAMPLES}=OFF -DJANSSON_WITHOUT_TESTS=ON
}
