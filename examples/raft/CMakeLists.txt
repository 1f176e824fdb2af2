# Programs that embed the Raft library, on their own or as a part of the whole project.
cmake_minimum_required(VERSION 4.4)
project(raft_example CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

if(NOT TARGET raft-core)
  add_subdirectory(../../raft-core raft-core)
  add_subdirectory(../../raft-storage raft-storage)
endif()

add_executable(replicated-log log.cc)
target_link_libraries(replicated-log PRIVATE raft-core)
add_executable(replicated-counter counter.cc)
target_link_libraries(replicated-counter PRIVATE raft-storage)
