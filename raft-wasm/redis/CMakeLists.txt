# The Redis protocol, its commands, and the replicated state machine behind them.
add_library(raft-redis STATIC
  command.cc connection.cc connection_commands.cc database.cc database_saver.cc
  database_snapshot.cc expiries.cc frozen_key.cc garbage.cc growth.cc hash_commands.cc
  key_commands.cc keyspace.cc list_commands.cc memory.cc memory_limits.cc numbers.cc pattern.cc
  reply.cc request.cc resp.cc scan.cc sessions.cc snapshot.cc string_commands.cc value.cc)
target_compile_options(raft-redis PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(raft-redis PUBLIC raft-storage)

if(TARGET GTest::gtest)
  add_executable(raft-redis-test
    connection_test.cc database_saver_test.cc database_test.cc memory_limit_test.cc parts_test.cc
    resp_test.cc)
  target_compile_options(raft-redis-test PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(raft-redis-test PRIVATE raft-redis simulated-disk GTest::gtest_main)
  if(NOT CMAKE_CROSSCOMPILING)
    gtest_discover_tests(raft-redis-test DISCOVERY_TIMEOUT 120)
  endif()
endif()

if(NOT CMAKE_CROSSCOMPILING)
  add_executable(redis-test-server testing/server.cc)
  target_compile_options(redis-test-server PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(redis-test-server PRIVATE raft-redis)
endif()
