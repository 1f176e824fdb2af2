# raft-wasm: the node program.
add_subdirectory(redis)

add_library(raft-key-value STATIC key_value_store.cc)
target_compile_options(raft-key-value PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(raft-key-value PUBLIC raft-storage)

# The parser of HTTP is Debian's source of llhttp, which is C.
enable_language(C)
set(toolchain ${CMAKE_CURRENT_SOURCE_DIR}/../.toolchain)
if(NOT "$ENV{BACKTAB_TOOLCHAIN}" STREQUAL "")
  set(toolchain $ENV{BACKTAB_TOOLCHAIN})
endif()
set(llhttp ${toolchain}/llhttp)
set(llhttp_sources ${llhttp}/api.c ${llhttp}/http.c ${llhttp}/llhttp.c)
# Fetched when it is first built, which most programs never need.
add_custom_command(OUTPUT ${llhttp_sources}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../sdk/setup.sh llhttp)
add_library(llhttp STATIC ${llhttp_sources})
target_include_directories(llhttp SYSTEM PUBLIC ${llhttp})
# Not ours to warn about. The C compiler may have other sanitizers than that for C++.
target_compile_options(llhttp PRIVATE -w -fno-sanitize=all)

# The HMAC that authenticates peers comes from Debian's source of Mbed TLS, fetched in the same way.
set(mbedtls_sources constant_time.c md.c platform_util.c sha256.c)
list(TRANSFORM mbedtls_sources PREPEND ${toolchain}/mbedtls/library/)
add_custom_command(OUTPUT ${mbedtls_sources}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../sdk/setup.sh mbedtls)
add_library(mbedtls-hmac STATIC ${mbedtls_sources})
target_include_directories(mbedtls-hmac SYSTEM PUBLIC ${toolchain}/mbedtls/include)
target_include_directories(mbedtls-hmac PRIVATE peer)
target_compile_definitions(mbedtls-hmac PRIVATE MBEDTLS_CONFIG_FILE="mbedtls_config.h")
target_compile_options(mbedtls-hmac PRIVATE -w -fno-sanitize=all)

add_library(raftd-parts STATIC
  http/host.cc http/port.cc http/request.cc
  net/endpoint.cc net/poller.cc net/resolver.cc net/socket.cc
  node/admission.cc node/client_budget.cc node/client_port.cc node/limit_table.cc
  node/config_file.cc node/info.cc node/settings.cc
  node/addresses.cc node/administration.cc node/events.cc node/facts.cc node/gathering.cc
  node/member.cc node/options.cc node/recorder.cc node/server.cc node/thrift.cc node/watched_env.cc
  peer/authentication.cc peer/frame.cc peer/transport.cc)
target_compile_options(raftd-parts PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(raftd-parts PUBLIC raft-redis PRIVATE llhttp mbedtls-hmac)
set_source_files_properties(peer/authentication.cc PROPERTIES
  COMPILE_DEFINITIONS MBEDTLS_CONFIG_FILE="raft-wasm/peer/mbedtls_config.h" SKIP_PRECOMPILE_HEADERS ON)

add_executable(raftd raftd_main.cc)
target_compile_options(raftd PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(raftd PRIVATE raftd-parts)

# For `make sim-proof`. Its own objects come before those of the libraries.
if(CMAKE_CROSSCOMPILING)
  get_target_property(core_sources raft-core SOURCES)
  list(TRANSFORM core_sources PREPEND ../raft-core/)
  get_target_property(redis_sources raft-redis SOURCES)
  list(TRANSFORM redis_sources PREPEND redis/)
  add_executable(raftd-planted EXCLUDE_FROM_ALL
    ${core_sources} ${redis_sources} raftd_main.cc testing/plant_bug.cc)
  set_source_files_properties(${core_sources} PROPERTIES UNITY_GROUP core)
  set_source_files_properties(${redis_sources} PROPERTIES UNITY_GROUP redis)
  target_compile_options(raftd-planted PRIVATE -fno-exceptions -fno-rtti)
  target_compile_definitions(raftd-planted PRIVATE RAFT_PLANTED_BUGS)
  target_link_libraries(raftd-planted PRIVATE raftd-parts)
  set_target_properties(raftd-planted PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
endif()

if(TARGET GTest::gtest)
  add_executable(raft-wasm-test key_value_store_test.cc)
  target_compile_options(raft-wasm-test PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(raft-wasm-test PRIVATE raft-key-value GTest::gtest_main)
  if(NOT CMAKE_CROSSCOMPILING)
    gtest_discover_tests(raft-wasm-test DISCOVERY_TIMEOUT 120)

    # They connect to themselves.
    add_executable(raftd-test
      http/request_test.cc net/endpoint_test.cc net/socket_test.cc node/addresses_test.cc
      node/gathering_test.cc node/info_test.cc node/member_test.cc node/options_test.cc
      node/server_test.cc node/thrift_test.cc
      net/poller_test.cc node/admission_test.cc node/client_budget_test.cc
      peer/frame_test.cc peer/transport_test.cc)
    target_compile_options(raftd-test PRIVATE -fno-exceptions -fno-rtti)
    target_link_libraries(raftd-test PRIVATE raftd-parts simulated-disk GTest::gtest_main)
    gtest_discover_tests(raftd-test DISCOVERY_TIMEOUT 120)
  endif()
endif()

add_subdirectory(backup)
