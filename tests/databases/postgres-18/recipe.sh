# shellcheck shell=bash disable=SC1091,SC2034,SC2154
# PostgreSQL 18 for `make test`, in under half the time: without optimization, TLS, XML, lz4 and most of contrib.
. "$ports/postgres-18/recipe.sh"
depends='icu-collation libuuid zlib'
companions=dash

build() {
  CFLAGS=-O0 configure --prefix=/usr --disable-rpath --without-readline --with-{icu,uuid=e2fs} \
    "ICU_CFLAGS=-I$prefix/include" 'ICU_LIBS=-licu-collation -lstdc++'
  make -C src/backend generated-headers
}

programs() {
  target=$out/postgresql-18-quick
  contrib=(amcheck citext pg_trgm uuid-ossp)
  clients=(bin/{initdb/initdb,pg_dump/pg_{dump,restore},psql/psql})
  # shellcheck source=../../../ports/postgres/programs.sh
  . "$ports/postgres/programs.sh"
}
