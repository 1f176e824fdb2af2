title=LMDB
about='Memory-mapped key-value store'
release=bookworm
package=lmdb
debian_patches='after=reproducible'
license=OLDAP-2.8
license_files='libraries/liblmdb/COPYRIGHT libraries/liblmdb/LICENSE'

build() {
  make -C libraries/liblmdb liblmdb.a "OPT=$CFLAGS" "AR=$AR"
  cp libraries/liblmdb/lmdb.h "$stage/include"
  cp libraries/liblmdb/liblmdb.a "$stage/lib"
}

programs() {
  local name
  mkdir "$out/lmdb"
  # The tests seed themselves with the time, and after one seed in 20 mtest leaves an empty database.
  printf '#include <stdlib.h>\n#define srand(seed) srand(2)\n' >seed.h
  for name in mtest{,2,3,4,5} mdb_{load,dump,copy}; do
    # shellcheck disable=SC2086
    "$CC" $CFLAGS -w -include seed.h "libraries/liblmdb/$name.c" -llmdb -o "$out/lmdb/$name.wasm"
  done
  for name in ledger readers; do compile "$port/$name.cc" -llmdb -o "$out/lmdb/$name.wasm"; done
}
