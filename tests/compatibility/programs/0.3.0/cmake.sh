# shellcheck shell=bash
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.20)
project(greeting C)
add_library(greeting SHARED greeting.c)
target_link_options(greeting PRIVATE -Wl,--only-for-elf)
add_executable(app main.c)
target_link_libraries(app greeting)
install(TARGETS greeting ARCHIVE DESTINATION lib LIBRARY DESTINATION modules)
END
echo 'int puts(const char *); __attribute__((constructor)) static void f(void) { puts("constructed"); }' >greeting.c
echo 'int main(void) {}' >main.c
./backtab cmake -S . -B out >&2
cmake --build out >&2
cmake --install out --prefix "$PWD" >&2
./backtab run --runtime node out/app.wasm
ls modules/*
