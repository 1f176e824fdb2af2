about='Persistent key-value store, without compression and range locks'
build() {
  cmake_install . -DCMAKE_PROJECT_INCLUDE="$ports/rocksdb/rocksdb.cmake" -DCMAKE_BUILD_TYPE=Release \
    -DCMAKE_CXX_FLAGS_RELEASE=-DNDEBUG -DPORTABLE=ON -DUSE_RTTI=ON -DFAIL_ON_WARNINGS=OFF \
    -DROCKSDB_BUILD_SHARED=OFF -DWITH_{GFLAGS,LIBURING,BENCHMARK_TOOLS,CORE_TOOLS,TOOLS}=OFF
}
