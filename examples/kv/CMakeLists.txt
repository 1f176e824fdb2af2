# A key-value server that speaks the Redis protocol, and its client; on its own or as a part of the
# whole project:
#
#   cmake -S examples/kv -B build/kv && cmake --build build/kv && ctest --test-dir build/kv
#
# and for the browser with -DCMAKE_TOOLCHAIN_FILE="$PWD/sdk/cmake/backtab.cmake" (without unit tests).
cmake_minimum_required(VERSION 4.4)
project(kv CXX)

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

# Its checksums are those of raft-storage, its protocol and descriptors those of the Raft node.
set(ROOT ${CMAKE_CURRENT_SOURCE_DIR}/../..)
add_library(kv STATIC
  client.cc commands.cc log.cc server.cc store.cc
  ${ROOT}/raft-storage/crc32c.cc ${ROOT}/raft-wasm/redis/resp.cc)
target_include_directories(kv PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${ROOT})
target_compile_options(kv PUBLIC -Wall -Wextra -Werror -fno-exceptions -fno-rtti)

add_executable(kv-server server_main.cc)
target_link_libraries(kv-server PRIVATE kv)
add_executable(kv-client client_main.cc)
target_link_libraries(kv-client PRIVATE kv)

if(NOT CMAKE_CROSSCOMPILING)
  find_package(GTest)
  if(GTest_FOUND)
    enable_testing()
    include(GoogleTest)
    add_executable(kv-test client_test.cc commands_test.cc log_test.cc server_test.cc store_test.cc)
    target_link_libraries(kv-test PRIVATE kv GTest::gtest_main)
    gtest_discover_tests(kv-test DISCOVERY_TIMEOUT 120 PROPERTIES TIMEOUT 120)
  else()
    message(STATUS "GoogleTest not found: the unit tests are not built")
  endif()
endif()
