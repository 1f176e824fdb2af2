cmake_minimum_required(VERSION 4.4)
project(http CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

find_package(Threads REQUIRED)
add_executable(file-server file_server.cc connection.cc)
target_compile_options(file-server PRIVATE -Wall -Wextra -Werror)
target_link_libraries(file-server PRIVATE Threads::Threads)
