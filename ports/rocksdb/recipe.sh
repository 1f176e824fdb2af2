title=RocksDB
about='Persistent key-value store, without compression and range locks'
release=bookworm
package=rocksdb
debian_patches='after=optimization-on-Power'
license='Apache-2.0 AND BSD-3-Clause'
license_files='LICENSE.Apache LICENSE.leveldb'
tools=cmake=cmake

build() {
  cmake_install . -DCMAKE_PROJECT_INCLUDE="$port/rocksdb.cmake" -DCMAKE_BUILD_TYPE=Release \
    -DCMAKE_CXX_FLAGS_RELEASE=-DNDEBUG -DPORTABLE=ON -DUSE_RTTI=ON -DFAIL_ON_WARNINGS=OFF \
    -DROCKSDB_BUILD_SHARED=OFF -DWITH_{GFLAGS,LIBURING,BENCHMARK_TOOLS,CORE_TOOLS,TOOLS}=OFF
}

programs() {
  local header
  compile tools/ldb.cc -lrocksdb -o "$out/ldb.wasm"
  # RocksDB began as a fork of LevelDB, and the ledger uses only what they have in common.
  mkdir -p aliases/leveldb
  for header in db.h write_batch.h; do echo "#include <rocksdb/$header>" >"aliases/leveldb/$header"; done
  compile -Ialiases -Dleveldb=rocksdb "$ports/leveldb/ledger.cc" -lrocksdb -o "$out/rocksdb-ledger.wasm"
}
