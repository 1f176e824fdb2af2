about='bzip2 compression'
release=bookworm
package=bzip2
archive=bzip2_1.0.8.orig.tar.gz
sha256=ab5a03176ee106d3f0fa90e381da478ddae405918153cca248e682cd0c4a2269
license=bzip2-1.0.6
license_files=LICENSE

build() {
  make libbz2.a "CFLAGS=$CFLAGS" "AR=$AR" "RANLIB=$RANLIB"
  cp bzlib.h "$stage/include"
  cp libbz2.a "$stage/lib"
}
