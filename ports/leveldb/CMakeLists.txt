# LevelDB, its benchmark db_bench, and a program that uses it, as WASI 0.2 components.
cmake_minimum_required(VERSION 3.20)
project(leveldb_example C CXX)

set(sources "${CMAKE_CURRENT_LIST_DIR}/../../build/sources")
set(LEVELDB_SOURCE "${sources}/leveldb" CACHE PATH "LevelDB's source")
set(GOOGLETEST_SOURCE "${sources}/googletest" CACHE PATH "GoogleTest's, whose headers db_bench needs")

# The headers take most of the time to compile: with one source of all it is a fifth.
option(CMAKE_UNITY_BUILD "Compile the sources of each library as one" ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

set(CMAKE_CXX_STANDARD 17)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
add_compile_options(-fno-exceptions -fno-rtti) # As LevelDB itself is compiled.

set(LEVELDB_BUILD_TESTS OFF CACHE BOOL "")
set(LEVELDB_BUILD_BENCHMARKS OFF CACHE BOOL "")
set(LEVELDB_INSTALL OFF CACHE BOOL "")
add_subdirectory("${LEVELDB_SOURCE}" leveldb EXCLUDE_FROM_ALL)

add_executable(ledger ledger.cc)
target_link_libraries(ledger PRIVATE leveldb)

add_executable(db_bench "${LEVELDB_SOURCE}/benchmarks/db_bench.cc"
  "${LEVELDB_SOURCE}/util/histogram.cc" "${LEVELDB_SOURCE}/util/testutil.cc")
target_compile_definitions(db_bench PRIVATE LEVELDB_PLATFORM_POSIX)
target_include_directories(db_bench PRIVATE "${LEVELDB_SOURCE}")
target_include_directories(db_bench SYSTEM PRIVATE
  "${GOOGLETEST_SOURCE}/googletest/include" "${GOOGLETEST_SOURCE}/googlemock/include")
target_link_libraries(db_bench PRIVATE leveldb)
