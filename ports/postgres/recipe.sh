title=PostgreSQL
about='SQL database server, with psql and pgbench'
release=bookworm
package=postgresql-15
archive=postgresql-15_15.18.orig.tar.bz2
sha256=11df0df97fe3ea4ba9a791faaf39cee1d2fe571e78885b5b55d8517d27c323b4
license=PostgreSQL
license_files='COPYRIGHT src/backend/regex/COPYRIGHT'
code='src/{backend,common,port,timezone}/**/*.c'
tools=bzip2=bzip2
# Its nodes need a shell. The client was part of it in earlier releases.
companions='shell postgres-client'
example="{ database: 'app' }"

build() {
  configure --prefix=/usr --without-readline --without-zlib --disable-rpath
  make -C src/backend generated-headers
}

programs() {
  local install=(install "DESTDIR=$PWD/root") folder modules tool
  rm -rf root
  # The folders of the modules. Add others of contrib/ here.
  for folder in src/pl/plpgsql contrib/amcheck \
    src/backend/{snowball,utils/mb/conversion_procs,replication/{libpqwalreceiver,pgoutput}}; do
    make -C "$folder" "${install[@]}"
  done
  make -C src/test/regress install-lib refint.so autoinc.so "DESTDIR=$PWD/root"
  cp src/test/regress/{refint,autoinc,regress}.so root/usr/lib/postgresql

  modules=("$PWD"/root/usr/lib/postgresql/*.so)
  rm -f src/backend/postgres
  make -C src/backend "${install[@]}" "LDFLAGS_EX=${modules[*]/#/-Wl,--dlopen=}"
  make -C src/timezone "${install[@]}"
  mkdir "$out/postgresql"
  mv root/usr/bin/postgres "$out/postgresql"
  for tool in initdb pg_basebackup pgbench psql; do
    make -C "src/bin/$tool" $tool
    mv "src/bin/$tool/$tool" "$out/postgresql"
  done

  # The server checks that a module's file exists before it calls dlopen.
  truncate --size=0 "${modules[@]}"
  # A page downloads one archive faster than 700 files.
  tar -cf "$out/postgresql/data.tar" --owner=0 --group=0 --sort=name --mtime=@0 -C root/usr share lib
}
