title='Boehm GC'
about='Conservative garbage collector for C and C++'
release=bookworm
package=libgc
debian_patches=all
license=Boehm-GC
license_files=README.QUICK
tools=cmake=cmake

# Threads take turns, so marking gets none of its own. Memory cannot be given back to the engine.
build() {
  CFLAGS="$CFLAGS -include $port/machine.h" CXXFLAGS="$CXXFLAGS -include $port/machine.h" \
    cmake_install . -Denable_cplusplus=ON -Denable_{docs,parallel_mark,munmap,dynamic_loading}=OFF
}
