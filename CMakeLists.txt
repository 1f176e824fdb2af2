# All C++ of the project. Configured twice: natively (unit tests, the native forms of the examples)
# and with sdk/cmake/backtab.cmake (the same programs as WASI 0.2 components).
cmake_minimum_required(VERSION 4.4)
project(backtab CXX)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "backtab needs GCC 16 or newer, and this is ${CMAKE_CXX_COMPILER_VERSION}; "
    "as root run tools/native-tools.sh")
endif()

# Quiet when all is well.
set_property(GLOBAL PROPERTY RULE_MESSAGES OFF)
set_property(GLOBAL PROPERTY TARGET_MESSAGES OFF)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
add_compile_options(-Wall -Wextra -Werror)
include(tools/ccache/ccache.cmake)

if(NOT CMAKE_CROSSCOMPILING)
  # Functions and lines are what a stack trace needs; all of -g takes a third longer to compile.
  set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1 -DNDEBUG")
  option(BACKTAB_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
  if(BACKTAB_SANITIZE)
    # Takes two thirds of the time to compile, and the tests are hardly slower.
    set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O1 -g1 -DNDEBUG")
    # Checking vptr takes type information, which the libraries do without.
    add_compile_options(-fsanitize=address,undefined -fno-sanitize=vptr -fno-sanitize-recover=all
      -fno-omit-frame-pointer)
    add_link_options(-fsanitize=address,undefined)
    # With the sanitizers' libraries, GNU ld takes several times as long.
    include(CheckLinkerFlag)
    check_linker_flag(CXX -fuse-ld=lld BACKTAB_HAS_LLD)
    if(BACKTAB_HAS_LLD)
      add_link_options(-fuse-ld=lld)
    endif()
    # Fuzzers belong to clang.
    if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
      set(BACKTAB_FUZZ ON)
    endif()
  endif()
  enable_testing()
  find_package(GTest REQUIRED)
  include(GoogleTest)
  if(BACKTAB_SANITIZE)
    # With sanitizers a process takes longer to start than most tests take, so all of a program are one.
    function(gtest_discover_tests target)
      add_test(NAME ${target} COMMAND ${target})
    endfunction()
  endif()
  add_subdirectory(sdk/driver)
  add_subdirectory(sdk/kernel)
else()
  # libc++'s headers include each other for old programs' sake: a fifth of the time to compile ours.
  add_compile_definitions(_LIBCPP_REMOVE_TRANSITIVE_INCLUDES)
  # GoogleTest for the tab is built from the sources that come with the native one. The unit tests
  # are left out until those are installed, which changes the directory.
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS /usr/src)
  set(googletest /usr/src/googletest/googletest)
  if(EXISTS ${googletest})
    add_library(gtest STATIC ${googletest}/src/gtest-all.cc)
    target_include_directories(gtest PRIVATE ${googletest})
    target_include_directories(gtest SYSTEM PUBLIC ${googletest}/include)
    target_compile_options(gtest PRIVATE -w -O0)
    add_library(gtest_main STATIC ${googletest}/src/gtest_main.cc)
    target_link_libraries(gtest_main PUBLIC gtest)
    add_library(GTest::gtest ALIAS gtest)
    add_library(GTest::gtest_main ALIAS gtest_main)
  endif()
endif()
add_subdirectory(raft-core)
add_subdirectory(raft-storage)
add_subdirectory(raft-wasm)
add_subdirectory(raft-sim)
if(BACKTAB_SANITIZE)
  # Only what unit tests and fuzzers run; clang compiles the other programs for tabs.
  add_subdirectory(examples/kv)
  set_target_properties(kv-client kv-server raftd raftlog redis-test-server simulate witness
    PROPERTIES EXCLUDE_FROM_ALL ON)
  # Their tests take a moment, and optimized they take twice as long to compile.
  foreach(library driver-parts kv raftd-parts)
    target_compile_options(${library} PRIVATE -O0)
  endforeach()
else()
  # What `make bench` builds.
  add_custom_target(benchmarks)
  add_subdirectory(bench/cluster)
  add_subdirectory(bench/raft)
  add_subdirectory(sdk/cmake)
  add_subdirectory(examples)
  # What `make demo` starts with. Targets that are named separately are built one after the other.
  add_custom_target(kv-programs DEPENDS kv-client kv-server)
  add_subdirectory(tests/linux/conformance)
  add_subdirectory(tests/durability/crash)
  add_subdirectory(tests/support/programs)
endif()
if(BACKTAB_FUZZ)
  # Fuzzers have to see which code of these runs, but not what is compared there, which -fsanitize=fuzzer
  # would tell them, too: they are run without.
  set(coverage -fsanitize-coverage=inline-8bit-counters,pc-table)
  foreach(library raft-core raft-storage raft-redis raftd-parts simulated-disk)
    target_compile_options(${library} PRIVATE ${coverage})
  endforeach()
  add_subdirectory(tests/fuzz)
endif()

# The sources of these libraries are compiled as a few, as those of the Raft library are.
set_target_properties(kv raft-redis raft-sim raftd-parts PROPERTIES
  UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 12)

# Keeps sources out of a unity build, because their local names clash with those of another source.
function(compile_alone target)
  if(TARGET ${target})
    get_target_property(directory ${target} SOURCE_DIR)
    list(TRANSFORM ARGN PREPEND ${directory}/)
    set_source_files_properties(${ARGN} TARGET_DIRECTORY ${target} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
endfunction()
compile_alone(driver-test ../rewrite/threads_test.cc)
compile_alone(kernel
  fs/remembered_modes.cc net/unix_names.cc net/unix_transfer.cc signal/signalfd.cc signal/wait.cc)
compile_alone(kv client.cc)
compile_alone(raft-core-test parts_test.cc thesis_test.cc testing/cluster.cc)
compile_alone(raft-storage-test log_test.cc snapshot_file_test.cc state_file_test.cc)
compile_alone(raftd-test peer/transport_test.cc)

# What these include of the standard library is compiled once for all of them. Not for the fuzzers, who see
# fewer edges then.
if(NOT BACKTAB_SANITIZE)
  add_library(library-headers OBJECT EXCLUDE_FROM_ALL tests/support/precompiled.cc)
  target_compile_options(library-headers PRIVATE -fno-exceptions -fno-rtti)
  target_precompile_headers(library-headers PRIVATE
    <algorithm> <charconv> <chrono> <deque> <functional> <map> <memory> <optional> <span> <string> <vector>)
  foreach(target IN ITEMS
      explore find_planted_bugs judge_history raft-core raft-explore raft-key-value raft-redis raft-sim
      raft-storage raftd raftd-parts raftlog redis-test-server simulate simulated-disk witness)
    # Projects of others compile these two for tabs without it.
    if(TARGET ${target} AND NOT (CMAKE_CROSSCOMPILING AND target MATCHES "^raft-(core|storage)$"))
      target_precompile_headers(${target} REUSE_FROM library-headers)
    endif()
  endforeach()
endif()

# What tests run beside them gets the headers that it has in common precompiled. It is not optimized: for
# tabs that takes twice as long to compile, natively a third longer, and it prints the same.
if(NOT BACKTAB_SANITIZE)
  add_library(program-headers OBJECT tests/support/precompiled.cc)
  target_precompile_headers(program-headers PRIVATE
    <algorithm> <chrono> <cstdint> <cstdio> <cstdlib> <cstring> <filesystem> <fstream> <iostream> <map>
    <mutex> <string> <thread> <vector>)
  set(programs program-headers)
  foreach(directory IN ITEMS linux/conformance durability/crash support/programs)
    get_property(targets DIRECTORY tests/${directory} PROPERTY BUILDSYSTEM_TARGETS)
    # The long random ones run up to four times as long when they are not optimized.
    list(FILTER targets EXCLUDE REGEX "-random$")
    foreach(target ${targets})
      target_precompile_headers(${target} REUSE_FROM program-headers)
    endforeach()
    list(APPEND programs ${targets})
  endforeach()
  foreach(target ${programs})
    target_compile_options(${target} PRIVATE -O0)
  endforeach()
endif()

# Unit tests get these headers and GoogleTest's precompiled. They are not optimized: they take long to
# compile and a moment to run.
if(TARGET GTest::gtest)
  add_library(precompiled-headers OBJECT tests/support/precompiled.cc)
  target_compile_options(precompiled-headers PRIVATE -fno-exceptions -fno-rtti -O0)
  target_link_libraries(precompiled-headers PRIVATE GTest::gtest)
  target_precompile_headers(precompiled-headers PRIVATE
    <gtest/gtest.h> <algorithm> <functional> <map> <optional> <random> <span> <string> <vector>)
  set_target_properties(precompiled-headers PROPERTIES EXCLUDE_FROM_ALL ON)
  add_custom_target(unit-tests)
  function(set_up_unit_tests directory)
    get_property(targets DIRECTORY ${directory} PROPERTY BUILDSYSTEM_TARGETS)
    foreach(target ${targets})
      if(target MATCHES "[-_]test$")
        target_compile_options(${target} PRIVATE -O0)
        target_precompile_headers(${target} REUSE_FROM precompiled-headers)
        add_dependencies(unit-tests ${target})
        # Instrumenting the templates that tests share is most of the work. g++ compiles each file alone.
        if(BACKTAB_SANITIZE AND NOT target MATCHES "^(raft-sim-test|transcript_test)$")
          set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
        endif()
        # Whoever has the sanitized ones can do without the native ones, and in tabs without those that
        # use no files: they are asked for.
        if(NOT BACKTAB_SANITIZE AND NOT (CMAKE_CROSSCOMPILING AND target STREQUAL raft-storage-test))
          set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
        endif()
      endif()
    endforeach()
    get_property(directories DIRECTORY ${directory} PROPERTY SUBDIRECTORIES)
    foreach(each ${directories})
      set_up_unit_tests(${each})
    endforeach()
  endfunction()
  set_up_unit_tests(${CMAKE_CURRENT_SOURCE_DIR})
endif()

# The programs that `make test` runs. In a new clone, a test fails if it needs another one.
if(NOT BACKTAB_SANITIZE)
  add_custom_target(basic-programs)
  add_dependencies(basic-programs
    conformance-memory-sharing conformance-process-exec conformance-process-fork
    conformance-threads-cpp-locks conformance-threads-random crash-workload ends exceptions kv-programs
    raftd replicated-counter replicated-log)
  if(CMAKE_CROSSCOMPILING)
    add_dependencies(basic-programs
      carry echo file-server hello host-files peer raft-node records shutdown simulated threads)
  endif()
endif()
