about='Perl-compatible regular expressions'
build() {
  configure --disable-dependency-tracking
  make install bin_PROGRAMS= noinst_PROGRAMS=
}
