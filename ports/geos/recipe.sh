title=GEOS
about='Planar geometry: predicates, overlays and buffers'
release=trixie
package=geos
archive=geos_3.13.1.orig.tar.bz2
sha256=df2c50503295f325e7c8d7b783aca8ba4773919cde984193850cf9e361dfd28c
license='LGPL-2.1-only AND BSD-3-Clause AND MIT AND BSL-1.0'
license_files='COPYING src/deps/ryu/LICENSE-Boost'
code='include/geos/{vend/*.hpp,index/strtree/*.h,math/*.h}'
tools='bzip2=bzip2 cmake=cmake'

build() {
  CXXFLAGS="${CXXFLAGS/-O2/-Os} -DNDEBUG -w" cmake_install . -DCMAKE_PROJECT_GEOS_INCLUDE="$port/geos.cmake" \
    -D{BUILD_GEOSOP,BUILD_DOCUMENTATION,GEOS_BUILD_DEVELOPER}=OFF
}
