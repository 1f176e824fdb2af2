about='bzip2 compression'
build() {
  make libbz2.a "CFLAGS=$CFLAGS" "AR=$AR" "RANLIB=$RANLIB"
  cp bzlib.h "$stage/include"
  cp libbz2.a "$stage/lib"
}
