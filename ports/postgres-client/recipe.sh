. "$ports/postgres/recipe.sh"
about="A client on PostgreSQL's libpq"
companions=

programs() {
  local library
  for library in interfaces/libpq/libpq common/libpgcommon port/libpgport; do
    make -C "src/${library%/*}" "${library##*/}.a"
  done
  compile -isystem src/include -isystem src/interfaces/libpq "$port/query.cc" -Lsrc/interfaces/libpq \
    -Lsrc/common -Lsrc/port -lpq -lpgcommon -lpgport -o "$out/postgres-query.wasm"
}
