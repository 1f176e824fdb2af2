title=OpenSSL
about='TLS and cryptography'
release=bookworm
package=openssl
debian_patches='after=provider-section'
license=Apache-2.0
license_files=LICENSE.txt
prebuilt=yes
tools=perl=perl

build() {
  # Secure memory needs mprotect and mlock, and asynchronous jobs need makecontext.
  configure ./Configure linux-generic32 --libdir=lib --openssldir=/etc/ssl no-shared no-module no-dso \
    no-asm no-async no-afalgeng no-secure-memory no-tests
  # The library records these three, and must not depend on where it was built.
  PATH=$PATH:${CC%/*} make build_libs "CC=${CC##*/}" ENGINESDIR=/usr/lib/engines-3 MODULESDIR=/usr/lib/ossl-modules
  make install_dev "DESTDIR=$DESTDIR"
}
