about='XSLT 1.0 transformations'
release=trixie
package=libxslt
debian_patches='after=libgcrypt_pkgconfig'
license=MIT
license_files=Copyright
depends=libxml2

build() {
  configure --disable-dependency-tracking --without-{python,crypto,debug,debugger,plugins,profiler}
  make -C libxslt install
  make install-pkgconfigDATA pkgconfig_DATA=libxslt.pc
}
