# The kernel's unit tests. They run natively, with testing/ in place of host/. The kernel that programs
# are linked with is built by sdk/setup/runtime.mk.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
set(tests ${sources})
list(FILTER tests INCLUDE REGEX "_test\\.cc$|^testing/")
list(FILTER tests EXCLUDE REGEX "^shared/")
# System V's queues need nothing else of the shared kernel.
list(APPEND tests shared/ipc/msg.cc shared/ipc/msg_test.cc shared/ipc/objects.cc)
set(shared_memory ${sources})
list(FILTER shared_memory INCLUDE REGEX "^(shared/mm|shared/testing|testing)/")
list(FILTER shared_memory EXCLUDE REGEX "^testing/user_range")
# The tests' heap is malloc, so that AddressSanitizer sees each block.
list(FILTER sources EXCLUDE REGEX "_test\\.cc$|^(gate|host|shared|testing)/|^base/heap\\.cc$")

add_library(kernel STATIC EXCLUDE_FROM_ALL ${sources} gate/preemption.cc gate/switch_points.cc
  host/holes.cc host/simulator.cc)
target_include_directories(kernel PUBLIC .)
target_compile_options(kernel PUBLIC -fno-exceptions -fno-rtti -O0 PRIVATE -ffunction-sections)
# Without the brackets CMake would write an absolute path, and ccache would miss in other checkouts.
target_precompile_headers(kernel PRIVATE <../setup/common_headers.h>)
# With the sanitizers each folder is compiled as one file, except the files that shared/ or testing/ replace.
set_target_properties(kernel PROPERTIES UNITY_BUILD "${BACKTAB_SANITIZE}" UNITY_BUILD_MODE GROUP)
foreach(source IN LISTS sources)
  if(NOT shared/${source} IN_LIST shared_memory AND source MATCHES "^([a-z]+)/")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${CMAKE_MATCH_1})
  endif()
endforeach()
set_source_files_properties(base/user_memory.cc fs/socket_file.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_executable(kernel-test ${tests})
target_include_directories(kernel-test PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(kernel-test PRIVATE kernel GTest::gtest)
# testing/ has only the part of the host that the tested calls use.
target_link_options(kernel-test PRIVATE -Wl,--gc-sections)
gtest_discover_tests(kernel-test DISCOVERY_TIMEOUT 120)

# The memory of the shared kernel, whose files replace those of the library, on fake instances.
add_executable(shared-memory-test ${shared_memory})
target_include_directories(shared-memory-test PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(shared-memory-test PRIVATE kernel GTest::gtest)
target_link_options(shared-memory-test PRIVATE -Wl,--gc-sections)
gtest_discover_tests(shared-memory-test DISCOVERY_TIMEOUT 120)
