package=postgresql-15
# Among its sources, since from elsewhere it finds them by their absolute path.
[ -e $package/configure ] || rm -rf $package
copy $package
if [ ! -e $package/config.status ]; then
  (cd $package && CC="$CC --no-component" ./configure --host=wasm32-unknown-none --with-template=linux \
    --disable-thread-safety --without-readline --without-zlib)
fi
for library in interfaces/libpq/libpq common/libpgcommon port/libpgport; do
  make -C "$package/src/${library%/*}" -j 2 "${library##*/}.a"
done
$CXX -std=c++20 -O1 -Wall -Wextra -Werror -isystem "$package/src/include" \
  -isystem "$package/src/interfaces/libpq" \
  "$gallery/postgres/query.cc" -L"$package/src/interfaces/libpq" -L"$package/src/common" \
  -L"$package/src/port" -lpq -lpgcommon -lpgport -o postgres-query.wasm
finish postgres-query.wasm
