# What the port adds to RocksDB's CMake project.

# The optional range lock manager reads the processor's cycle counter in assembly, and stops with #error
# on any processor that it does not know. RocksDB has no option for it, and nothing else refers to it.
file(GLOB_RECURSE range_locks utilities/transactions/lock/range/range_tree/*.cc)
set_source_files_properties(${range_locks} PROPERTIES HEADER_FILE_ONLY ON)

# Parsing the same headers for 300 files would take most of the build's time.
cmake_language(DEFER CALL target_precompile_headers rocksdb PRIVATE db/db_impl/db_impl.h)
