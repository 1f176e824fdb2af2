. "$ports/openssl/recipe.sh"
about='OpenSSL for a small download: TLS 1.2 and 1.3, and the usual algorithms'
prebuilt=
omitted=(aria async autoload-config bf camellia cast cmac cmp cms comp ct dgram dsa dtls ec2m engine filenames
  gost idea legacy md4 mdc2 multiblock nextprotoneg ocb ocsp psk rc2 rc4 rfc3779 scrypt seed siphash siv sm2 sm3 sm4
  srp srtp ssl-trace tls1 tls1_1 ts ui-console whirlpool)

build() {
  CFLAGS=${CFLAGS/-O2/-Os} configure ./Configure linux-generic32 --libdir=lib --openssldir=/etc/ssl \
    no-{shared,module,dso,asm,afalgeng,secure-memory,tests} "${omitted[@]/#/no-}"
  PATH=$PATH:${CC%/*} make build_libs "CC=${CC##*/}" ENGINESDIR=/usr/lib/engines-3 MODULESDIR=/usr/lib/ossl-modules
  make install_dev "DESTDIR=$DESTDIR"
}
