title=SQLite
about='SQL database in a file'
release=bookworm
package=sqlite3
debian_patches='after=amalgamation_configure'
license=blessing
license_files=LICENSE.md
prebuilt=yes
tools=tclsh=tcl

# The library has the features with which SQLite builds its shell, and those that its header declares
# without a condition. Threads take turns, so sorting gets none.
options=(SQLITE_ENABLE_{FTS4,RTREE,EXPLAIN_COMMENTS,UNKNOWN_SQL_FUNCTION,OFFSET_SQL_FUNC}
  SQLITE_ENABLE_{COLUMN_METADATA,SNAPSHOT,UNLOCK_NOTIFY}
  SQLITE_ENABLE_{STMT,DBPAGE_,DBSTAT_,BYTECODE_}VTAB 'SQLITE_MAX_WORKER_THREADS=0' SQLITE_OMIT_LOAD_EXTENSION)

build() {
  configure --disable-tcl --disable-readline --disable-load-extension
  make lib_install sqlite3.pc shell.c "OPTS=${options[*]/#/-D}"
  # shellcheck disable=SC2086
  "$CC" $CFLAGS -I. -c "$ports/sqlite/omitted.c"
  "$AR" rs "$stage/lib/libsqlite3.a" omitted.o
  cp sqlite3.h sqlite3ext.h "$stage/include"
  cp sqlite3.pc "$stage/lib/pkgconfig"
}

# The shell, and in sqlite/ what the tests and benchmarks run, or compile for Linux to compare with.
# shellcheck disable=SC2086
programs() {
  local name
  mkdir "$out/sqlite"
  { cat sqlite_cfg.h && printf '#define %s 1\n' "${options[@]}" | sed 's/=\(.*\) 1/ \1/'; } >"$out/sqlite/options.h"
  cp sqlite3.{c,h} test/speedtest1.c "$out/sqlite"
  for name in shell.c test/speedtest1.c; do
    [ -e "${name%c}o" ] || "$CC" $CFLAGS -include "$out/sqlite/options.h" -c $name -o "${name%c}o"
  done
  "$CC" $CFLAGS shell.o -lsqlite3 -o "$out/sqlite3.wasm"
  "$CC" $CFLAGS test/speedtest1.o -lsqlite3 -o "$out/sqlite/speedtest1.wasm"
  "$CC" $CFLAGS -c "$port/ordered_writes.c"
  "$CC" $CFLAGS "$port/script.c" ordered_writes.o -lsqlite3 -o "$out/sqlite/script.wasm"
  compile "$port/transactions.cc" ordered_writes.o -lsqlite3 -o "$out/sqlite/transactions.wasm"
  for name in threads checkpoints; do compile "$port/$name.cc" -lsqlite3 -o "$out/sqlite/$name.wasm"; done
}
