# The clients of the suites `cluster`, `snapshots` and `servers`.
add_executable(bench-cluster-load EXCLUDE_FROM_ALL load.cc etcd.cc http.cc memcached.cc redis.cc)
add_dependencies(benchmarks bench-cluster-load)
target_compile_options(bench-cluster-load PRIVATE -fno-exceptions -fno-rtti)
target_include_directories(bench-cluster-load PRIVATE ${CMAKE_SOURCE_DIR})

# What the machine itself needs. In tabs that is measured without a program.
if(NOT CMAKE_CROSSCOMPILING)
  find_package(Threads REQUIRED)
  add_executable(bench-cluster-floor floor.cc)
  target_compile_options(bench-cluster-floor PRIVATE -fno-exceptions -fno-rtti)
  target_link_libraries(bench-cluster-floor PRIVATE Threads::Threads)
endif()
