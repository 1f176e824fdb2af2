title=Oniguruma
about='Regular expressions in many encodings'
release=trixie
package=libonig
archive=libonig_6.9.9.orig.tar.gz
sha256=001aa1202e78448f4c0bf1a48c76e556876b36f16d92ce3207eccfd61d99f2a0
license=BSD-2-Clause
license_files=COPYING
tools=cmake=cmake

build() {
  cmake_install . -DBUILD_TEST=OFF -DINSTALL_{DOCUMENTATION,EXAMPLES}=OFF -DCMAKE_POLICY_VERSION_MINIMUM=3.5
}
