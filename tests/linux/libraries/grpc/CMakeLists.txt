# A project that vendors gRPC. GRPC_SOURCE is its tree, with the submodules in third_party.
cmake_minimum_required(VERSION 3.20)
project(numbers C CXX)
set(CMAKE_CXX_STANDARD 17)

set(gRPC_SSL_PROVIDER package CACHE STRING "")
set(gRPC_ZLIB_PROVIDER package CACHE STRING "")
# RE2 always exports its targets, which depend on these.
set(ABSL_ENABLE_INSTALL ON CACHE BOOL "")
add_subdirectory(${GRPC_SOURCE} grpc EXCLUDE_FROM_ALL)

# These halve the build's time. This gRPC is also older than its Abseil, so that on any system
# tcp_posix.cc lacks str_cat.h.
set(headers map set absl/status/statusor.h absl/strings/str_cat.h absl/strings/str_format.h
  absl/strings/str_join.h absl/synchronization/mutex.h)
list(TRANSFORM headers REPLACE ".+" "$<$<COMPILE_LANGUAGE:CXX>:<\\0$<ANGLE-R>>")
foreach(library grpc grpc++)
  target_precompile_headers(${library} PRIVATE ${headers})
endforeach()
foreach(library libprotobuf libprotoc)
  target_precompile_headers(${library} PRIVATE <functional> <iostream> <map> <set>)
endforeach()

find_program(PROTOC protoc REQUIRED)
find_program(PLUGIN grpc_cpp_plugin REQUIRED)
add_custom_command(OUTPUT numbers.pb.cc numbers.grpc.pb.cc DEPENDS numbers.proto
  COMMAND ${PROTOC} --cpp_out=. --grpc_out=. --plugin=protoc-gen-grpc=${PLUGIN}
    -I${PROJECT_SOURCE_DIR} numbers.proto)
add_library(numbers STATIC numbers.pb.cc numbers.grpc.pb.cc)
target_include_directories(numbers PUBLIC ${PROJECT_BINARY_DIR})
target_link_libraries(numbers grpc++)

add_executable(server server.cc)
target_link_libraries(server numbers grpc++_reflection)
add_executable(client client.cc)
target_link_libraries(client numbers)
