port rocksdb
fetch rocksdb
compile "$sources/rocksdb/tools/ldb.cc" -lrocksdb -o ldb.wasm
# RocksDB began as a fork of LevelDB, and the ledger uses only what they have in common.
mkdir -p leveldb
for header in db.h write_batch.h; do echo "#include <rocksdb/$header>" >"leveldb/$header"; done
compile -I. -Dleveldb=rocksdb "$root/examples/leveldb/ledger.cc" -lrocksdb -o rocksdb-ledger.wasm
finish ldb.wasm rocksdb-ledger.wasm
