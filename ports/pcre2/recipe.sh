title=PCRE2
about='Perl-compatible regular expressions'
release=bookworm
package=pcre2
archive=pcre2_10.42.orig.tar.gz
sha256=c33b418e3b936ee3153de2c61cc638e7e4fe3156022a5c77d0711bcbb9d64f1f
license=BSD-3-Clause
license_files=LICENCE
code='src/pcre2_*.c'

build() {
  configure --disable-dependency-tracking
  make install bin_PROGRAMS= noinst_PROGRAMS=
}
