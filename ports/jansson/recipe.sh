title=Jansson
about='JSON parser'
release=bookworm
package=jansson
debian_patches=all
license=MIT
license_files=LICENSE
tools=cmake=cmake

build() {
  cmake_install . -DJANSSON_{BUILD_DOCS,EXAMPLES}=OFF -DJANSSON_WITHOUT_TESTS=ON
}
