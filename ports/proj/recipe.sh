title=PROJ
about='Coordinate transformations, with data that is read from /usr/share/proj. It has no grids.'
release=bookworm
package=proj
archive=proj_9.1.1.orig.tar.gz
sha256=003cd4010e52bb5eb8f7de1c143753aa830c8902b6ed01209f294846e40e6d39
license=MIT
license_files=COPYING
code='{src,include}/**/*.{c,cpp,hpp}'
depends=sqlite
tools='cmake=cmake sqlite3=sqlite3'

build() {
  CXXFLAGS="${CXXFLAGS/-O2/-Os} -DNDEBUG -w" cmake_install . -DCMAKE_PROJECT_INCLUDE="$port/proj.cmake" \
    -D{BUILD_APPS,ENABLE_CURL,ENABLE_TIFF}=OFF -DCMAKE_INSTALL_DATADIR=/usr/share -DCMAKE_INSTALL_LIBDIR=lib \
    "-DEXE_SQLITE3=$(command -v sqlite3)" -DCMAKE_POLICY_VERSION_MINIMUM=3.5
  mkdir -p "$stage/share"
  mv "$DESTDIR/usr/share/proj" "$stage/share"
}
