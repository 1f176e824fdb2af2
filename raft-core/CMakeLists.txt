# raft-core: the Raft consensus algorithm as a library without clock, I/O or threads.
# Built as a part of the whole project, or alone: cmake -S raft-core -B DIR.
cmake_minimum_required(VERSION 3.25)
if(CMAKE_SOURCE_DIR STREQUAL CMAKE_CURRENT_SOURCE_DIR)
  project(raft-core CXX)
  set(CMAKE_CXX_STANDARD 23)
  set(CMAKE_CXX_STANDARD_REQUIRED ON)
  set(CMAKE_CXX_EXTENSIONS OFF)
  add_compile_options(-Wall -Wextra -Werror)
  if(NOT CMAKE_CROSSCOMPILING)
    option(BACKTAB_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
    if(BACKTAB_SANITIZE)
      add_compile_options(
        -fsanitize=address,undefined -fno-sanitize=vptr -fno-sanitize-recover=all
        -fno-omit-frame-pointer)
      add_link_options(-fsanitize=address,undefined)
    endif()
    enable_testing()
    find_package(GTest REQUIRED)
    include(GoogleTest)
  endif()
endif()

add_library(raft-core STATIC
  check.cc config.cc describe.cc election.cc inflights.cc leadership_transfer.cc membership.cc
  memory_storage.cc message.cc message_codec.cc node.cc progress.cc quorum.cc raft.cc raft_log.cc
  reads.cc read_tracker.cc recorded.cc reconfiguration.cc replication.cc send_window.cc status.cc
  unstable_log.cc)
target_compile_options(raft-core PRIVATE -fno-exceptions -fno-rtti)
# Compiled as a few files, since most of the time goes into the standard headers.
set_target_properties(raft-core PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 12)
# Also for the programs that link it: the headers need it.
target_compile_features(raft-core PUBLIC cxx_std_20)
# Headers are included by their path from the root of the project. HEADERS are those that programs
# include. The others are installed too: these include some of them, and
# programs may have used any.
target_sources(raft-core
  PUBLIC FILE_SET HEADERS BASE_DIRS .. FILES
    bytes.h config.h describe.h logger.h membership.h memory_storage.h message.h message_codec.h
    node.h node_set.h progress.h quorum.h random_source.h seeded_random.h status.h storage.h types.h
  PUBLIC FILE_SET internals TYPE HEADERS BASE_DIRS .. FILES
    check.h encoding.h inflights.h planted_bug.h raft.h raft_log.h read_tracker.h recorded.h
    send_window.h text.h unstable_log.h)

# Projects of others, which get here by find_package(backtab), have no use for the tests.
if(CMAKE_FIND_PACKAGE_NAME)
  return()
endif()

if(TARGET GTest::gtest)
  # Runs transcripts: the tests' own, or those of --dir DIR.
  add_executable(transcript_test
    testing/data_driven.cc testing/interaction.cc testing/membership_transcript.cc
    testing/quorum_transcript.cc testing/transcript_test.cc)
  target_compile_options(transcript_test PRIVATE -fno-exceptions -fno-rtti)
  # A source that is given an absolute path is compiled again in each checkout.
  set_property(SOURCE testing/transcript_test.cc PROPERTY COMPILE_DEFINITIONS
    RAFT_TESTDATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata")
  target_link_libraries(transcript_test PRIVATE raft-core GTest::gtest)

  add_executable(raft-core-test
    message_codec_test.cc paper_test.cc parts_test.cc schedule_test.cc slow_link_test.cc
    thesis_test.cc testing/cluster.cc)
  target_compile_options(raft-core-test PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(raft-core-test PRIVATE raft-core GTest::gtest_main)
  if(NOT CMAKE_CROSSCOMPILING)
    add_test(NAME transcript_test COMMAND transcript_test)
    gtest_discover_tests(raft-core-test DISCOVERY_TIMEOUT 120)
  endif()
endif()
