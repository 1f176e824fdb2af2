cmake_minimum_required(VERSION 4.4)
project(hello CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

add_executable(hello hello.cc)
target_compile_options(hello PRIVATE -Wall -Wextra -Werror)
