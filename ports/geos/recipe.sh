title=GEOS
about='Planar geometry: predicates, overlays and buffers'
release=trixie
package=geos
debian_patches=all
license='LGPL-2.1-only AND BSD-3-Clause AND MIT AND BSL-1.0'
license_files='COPYING src/deps/ryu/LICENSE-Boost'
code='include/geos/{vend/*.hpp,index/strtree/*.h,math/*.h}'
tools='bzip2=bzip2 cmake=cmake'

build() {
  CXXFLAGS="${CXXFLAGS/-O2/-Os} -DNDEBUG -w" cmake_install . -DCMAKE_PROJECT_GEOS_INCLUDE="$port/geos.cmake" \
    -D{BUILD_GEOSOP,BUILD_DOCUMENTATION,GEOS_BUILD_DEVELOPER}=OFF
}
