# raft-storage: the durable log, hard state and snapshots of a node, on ordinary files.
add_library(raft-storage STATIC
  catch_up.cc checked_block.cc crc32c.cc data_directory.cc durable_storage.cc env.cc
  held_proposals.cc log.cc log_terms.cc node_files.cc numbered_file.cc posix_env.cc raftlog.cc
  replica.cc salvage.cc segment.cc segment_reader.cc snapshot_file.cc snapshot_pace.cc
  snapshot_schedule.cc snapshot_stream.cc state_file.cc)
target_compile_options(raft-storage PRIVATE -fno-exceptions -fno-rtti)
# Compiled as a few files, since most of the time goes into the standard headers.
set_target_properties(raft-storage PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 12)
target_link_libraries(raft-storage PUBLIC raft-core)
# As in raft-core.
target_sources(raft-storage
  PUBLIC FILE_SET HEADERS BASE_DIRS .. FILES
    durable_storage.h env.h posix_env.h replica.h snapshot_file.h state_saver.h
  PUBLIC FILE_SET internals TYPE HEADERS BASE_DIRS .. FILES
    catch_up.h checked_block.h crc32c.h data_directory.h entry_batch.h held_proposals.h log.h
    log_terms.h node_files.h numbered_file.h raftlog.h salvage.h segment.h segment_reader.h
    snapshot_pace.h snapshot_schedule.h snapshot_stream.h state_file.h)

add_executable(raftlog raftlog_main.cc)
target_compile_options(raftlog PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(raftlog PRIVATE raft-storage)

# Projects of others, which get here by find_package(backtab), have no use for the tests.
if(CMAKE_FIND_PACKAGE_NAME)
  return()
endif()

# The disk on which tests and simulations run whatever stores with raft-storage.
add_library(simulated-disk STATIC testing/simulated_disk.cc)
target_compile_options(simulated-disk PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(simulated-disk PUBLIC raft-core)

if(TARGET GTest::gtest)
  add_executable(raft-storage-test
    catch_up_test.cc crc32c_test.cc durable_storage_test.cc env_test.cc log_terms_test.cc log_test.cc
    raftlog_test.cc recovery_test.cc replica_faults_test.cc replica_test.cc segment_test.cc
    snapshot_file_test.cc snapshot_pace_test.cc snapshot_stream_test.cc state_file_test.cc
    storage_faults_test.cc)
  target_compile_options(raft-storage-test PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(raft-storage-test PRIVATE raft-storage simulated-disk GTest::gtest_main)
  if(NOT CMAKE_CROSSCOMPILING)
    target_sources(raft-storage-test PRIVATE posix_env_test.cc)
    foreach(call IN ITEMS fdatasync flock fsync mkdir open pread pwrite readdir)
      target_link_options(raft-storage-test PRIVATE LINKER:--wrap=${call})
    endforeach()
    gtest_discover_tests(raft-storage-test DISCOVERY_TIMEOUT 120)
  endif()
endif()
