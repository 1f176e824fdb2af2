about='XSLT 1.0 transformations'
release=trixie
package=libxslt
archive=libxslt_1.1.35.orig.tar.xz
sha256=8247f33e9a872c6ac859aa45018bc4c4d00b97e2feac9eebc10c93ce1f34dd79
license=MIT
license_files=Copyright
depends=libxml2

build() {
  configure --disable-dependency-tracking --without-{python,crypto,debug,debugger,plugins,profiler}
  make -C libxslt install
  make install-pkgconfigDATA pkgconfig_DATA=libxslt.pc
}
