package=postgresql-15
[ -n "${QUICK-}" ] || CFLAGS=-O2
configure $package --prefix=/usr --without-readline --without-zlib --disable-rpath

rm -rf stage
install=(install "DESTDIR=$PWD/stage")
backtab make -C $package/src/backend generated-headers
# The folders of the modules. Add others of contrib/ here.
for folder in src/pl/plpgsql contrib/amcheck \
  src/backend/{snowball,utils/mb/conversion_procs,replication/{libpqwalreceiver,pgoutput}}; do
  backtab make -C "$package/$folder" "${install[@]}"
done
backtab make -C $package/src/test/regress install-lib refint.so autoinc.so "DESTDIR=$PWD/stage"
cp $package/src/test/regress/{refint,autoinc,regress}.so stage/usr/lib/postgresql

modules=(stage/usr/lib/postgresql/*.so)
rm -f $package/src/backend/postgres
# The server detects a runaway recursion by the addresses of variables.
backtab make -C $package/src/backend "${install[@]}" \
  "LDFLAGS_EX=-frecursion-frames ${modules[*]/#/-Wl,--dlopen=$PWD/}"
backtab make -C $package/src/timezone "${install[@]}"
for tool in initdb pg_basebackup pgbench psql; do
  rm -f "$package/src/bin/$tool/$tool"
  backtab make -C "$package/src/bin/$tool" $tool
done

rm -rf "$built/postgresql"
mkdir "$built/postgresql"
cp stage/usr/bin/postgres "$built/postgresql"
for tool in initdb pg_basebackup pgbench psql; do
  cp "$package/src/bin/$tool/$tool" "$built/postgresql"
done
# The server checks that a module's file exists before it calls dlopen.
truncate --size=0 "${modules[@]}"
# A page downloads one archive faster than 700 files.
tar -cf "$built/postgresql/data.tar" --owner=0 --group=0 --sort=name --mtime=@0 -C stage/usr share lib
echo build/gallery/postgresql >>built.new
