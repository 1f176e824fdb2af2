# shellcheck shell=bash
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.20)
project(parity C)
add_library(single_process INTERFACE)
target_link_options(single_process INTERFACE -fno-processes)
add_library(even SHARED even.c)
add_library(odd SHARED odd.c)
add_library(plugin MODULE plugin.c)
target_link_libraries(even PRIVATE odd single_process)
target_link_libraries(odd PRIVATE even)
add_executable(app main.c)
target_link_libraries(app even plugin)
install(TARGETS even plugin ARCHIVE DESTINATION lib LIBRARY DESTINATION modules)
END
echo 'int odd(int); int even(int n) { return n == 0 || odd(n - 1); }' >even.c
echo 'int even(int); int odd(int n) { return n != 0 && even(n - 1); }' >odd.c
echo 'int two(void) { return 2; }' >plugin.c
cat >main.c <<'END'
#include <stdio.h>
#include <unistd.h>
int even(int), two(void);
int main(void) { printf("%d %d\n", fork(), even(4) + two()); }
END
cmake -S . -B out -Wno-dev --toolchain "$PWD/node_modules/backtab/sdk/cmake/backtab.cmake" >&2
cmake --build out >&2
cmake --install out --prefix "$PWD" >&2
./backtab run --runtime node out/app.wasm
ls lib/*
