package=postgresql-15
configure $package --without-readline --without-zlib
for library in interfaces/libpq/libpq common/libpgcommon port/libpgport; do
  backtab make -C "$package/src/${library%/*}" "${library##*/}.a"
done
compile -isystem "$package/src/include" -isystem "$package/src/interfaces/libpq" \
  "$gallery/postgres-client/query.cc" -L"$package/src/interfaces/libpq" -L"$package/src/common" \
  -L"$package/src/port" -lpq -lpgcommon -lpgport -o postgres-query.wasm
finish postgres-query.wasm
