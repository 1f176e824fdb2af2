# raft-sim: what judges clusters from outside: whether their clients saw a linearizable object.
add_library(raft-sim STATIC
  action.cc clients.cc faults.cc histories.cc invariants.cc load.cc load_checks.cc network.cc
  recording.cc simulated_node.cc simulation.cc)
target_compile_options(raft-sim PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(raft-sim PUBLIC raft-key-value simulated-disk)

add_executable(simulate simulate.cc)
target_compile_options(simulate PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(simulate PRIVATE raft-sim)

add_executable(witness witness.cc)
target_compile_options(witness PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(witness PRIVATE raft-sim raftd-parts)

if(NOT CMAKE_CROSSCOMPILING)
  # Runs many seeds, on all cores.
  add_library(raft-explore STATIC explore.cc)
  target_compile_options(raft-explore PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(raft-explore PUBLIC raft-sim)
  add_executable(explore explore_main.cc)
  target_compile_options(explore PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(explore PRIVATE raft-explore)

  # Sanitizers make it ten times slower, and the planted bugs are the same.
  if(BACKTAB_SANITIZE)
    set(seeds 100)
    set(load_seeds 4)
  else()
    set(seeds 1000)
    set(load_seeds 30)
    # The same with bugs in it, which it has to find. Its own objects come before the libraries'.
    get_target_property(core_sources raft-core SOURCES)
    list(TRANSFORM core_sources PREPEND ../raft-core/)
    add_executable(find_planted_bugs
      find_planted_bugs.cc ${core_sources} ../raft-wasm/key_value_store.cc)
    # Compiled apart, so that their local names cannot clash with those of the core.
    get_target_property(storage_sources raft-storage SOURCES)
    list(FILTER storage_sources EXCLUDE REGEX "^(posix_env|raftlog|salvage)[.]cc$")
    list(TRANSFORM storage_sources PREPEND ../raft-storage/)
    add_library(planted-storage OBJECT EXCLUDE_FROM_ALL ${storage_sources})
    target_compile_options(planted-storage PRIVATE -fno-exceptions -fno-rtti)
    target_compile_definitions(planted-storage PRIVATE RAFT_PLANTED_BUGS)
    target_link_libraries(planted-storage PRIVATE raft-core)
    set_target_properties(planted-storage PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
    target_compile_options(find_planted_bugs PRIVATE -fno-exceptions -fno-rtti)
    target_compile_definitions(find_planted_bugs PRIVATE RAFT_PLANTED_BUGS)
    target_link_libraries(find_planted_bugs PRIVATE planted-storage raft-explore)
    set_target_properties(find_planted_bugs PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 12)
    add_test(NAME find_planted_bugs COMMAND find_planted_bugs)
  endif()
  # The commit's seed is known only when the test runs.
  add_test(NAME explore COMMAND sh -ec [=[
    "$0" --seeds "$1"
    "$0" --seeds "$2" --scenario load-absences
    "$0" --seeds "$2" --scenario load-everything
    test -n "$BACKTAB_COMMIT_SEED" || exit 0
    echo "BACKTAB_COMMIT_SEED=$BACKTAB_COMMIT_SEED"
    "$0" --first-seed "$BACKTAB_COMMIT_SEED"
    "$0" --first-seed "$BACKTAB_COMMIT_SEED" --scenario load-everything]=]
    $<TARGET_FILE:explore> ${seeds} ${load_seeds})

  add_executable(judge_history judge_history.cc)
  target_compile_options(judge_history PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(judge_history PRIVATE raft-sim)

  add_executable(raft-sim-test histories_test.cc judge_history_test.cc)
  add_dependencies(raft-sim-test judge_history)
  target_compile_options(raft-sim-test PRIVATE -fno-exceptions -fno-rtti)
  target_compile_definitions(raft-sim-test PRIVATE
    JUDGE_HISTORY="$<TARGET_FILE:judge_history>")
  target_link_libraries(raft-sim-test PRIVATE raft-sim GTest::gtest_main)
  # Its list of tests depends on the environment, so it is not discovered when it is built.
  add_test(NAME histories_test COMMAND raft-sim-test)
endif()
