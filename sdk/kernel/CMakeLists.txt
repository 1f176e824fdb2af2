# The kernel's unit tests. They run natively, with testing/ in place of host/. The kernel that programs
# are linked with is built by sdk/setup.sh.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
set(tests ${sources})
list(FILTER tests INCLUDE REGEX "_test\\.cc$|^testing/")
# The tests' heap is malloc, so that AddressSanitizer sees each block.
list(FILTER sources EXCLUDE REGEX "_test\\.cc$|^(host|shared|testing)/|^gate/[^fp]|^gate/proc|^base/heap\\.cc$")

add_library(kernel STATIC EXCLUDE_FROM_ALL ${sources})
target_include_directories(kernel PUBLIC .)
target_compile_options(kernel PUBLIC -fno-exceptions -fno-rtti -O0 PRIVATE -ffunction-sections)
target_precompile_headers(kernel PRIVATE ../setup/common_headers.h)

add_executable(kernel-test ${tests})
target_link_libraries(kernel-test PRIVATE kernel GTest::gtest)
# testing/ has only the part of the host that the tested calls use.
target_link_options(kernel-test PRIVATE -Wl,--gc-sections)
gtest_discover_tests(kernel-test DISCOVERY_TIMEOUT 120)
