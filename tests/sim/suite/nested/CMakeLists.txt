# A project that runs a check, and enables testing only in a subdirectory.
cmake_minimum_required(VERSION 3.20)
project(nested C)
try_run(status compiled ${CMAKE_BINARY_DIR} ${CMAKE_SOURCE_DIR}/../unit.c
  RUN_OUTPUT_VARIABLE output ARGS hello 0)
if(NOT output STREQUAL "hello\n")
  message(FATAL_ERROR "The check has printed: ${output}")
endif()
add_subdirectory(tests)
