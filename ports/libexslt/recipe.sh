# shellcheck source=../libxslt/recipe.sh
. "$ports/libxslt/recipe.sh"
about='The EXSLT functions for libxslt, such as dates, sets and strings'
depends=libxslt

build() {
  configure --disable-dependency-tracking --without-{python,crypto,debug,debugger,plugins,profiler}
  # Its Makefile would build libxslt again.
  make -C libexslt install libexslt_la_{DEPENDENCIES,LIBADD}=
  make install-pkgconfigDATA pkgconfig_DATA=libexslt.pc
}
