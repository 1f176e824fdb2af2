# Fuzzers: programs of libFuzzer, which needs clang.
add_compile_options(-fno-exceptions -fno-rtti ${coverage})

add_library(fuzz-input STATIC files.cc input.cc)
target_link_libraries(fuzz-input PUBLIC raft-storage simulated-disk)

function(add_fuzzer name)
  add_executable(${name} ${name}.cc ${ARGN})
  target_link_libraries(${name} PRIVATE fuzz-input)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
endfunction()

add_fuzzer(message_fuzzer ${CMAKE_SOURCE_DIR}/raft-core/testing/cluster.cc)
add_fuzzer(log_fuzzer)
add_fuzzer(snapshot_fuzzer)
add_fuzzer(redis_fuzzer)
target_link_libraries(redis_fuzzer PRIVATE raft-redis)
add_fuzzer(peer_fuzzer)
target_link_libraries(peer_fuzzer PRIVATE raftd-parts)

add_executable(wasm_fuzzer wasm_fuzzer.cc)
target_compile_options(driver-parts PRIVATE ${coverage})
target_include_directories(wasm_fuzzer PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(wasm_fuzzer PRIVATE driver-parts)
target_link_options(wasm_fuzzer PRIVATE -fsanitize=fuzzer)
