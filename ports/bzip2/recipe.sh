about='bzip2 compression'
release=bookworm
package=bzip2
debian_patches='after=makefile'
license=bzip2-1.0.6
license_files=LICENSE

build() {
  make libbz2.a "CFLAGS=$CFLAGS" "AR=$AR" "RANLIB=$RANLIB"
  cp bzlib.h "$stage/include"
  cp libbz2.a "$stage/lib"
}
