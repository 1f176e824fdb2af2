# Compiles through launcher.sh, into objects that depend neither on the checkout's path nor on the time.
set(CMAKE_C_COMPILER_LAUNCHER ${CMAKE_CURRENT_LIST_DIR}/launcher.sh)
set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_CURRENT_LIST_DIR}/launcher.sh)
add_compile_options(-Wdate-time -fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
if(CMAKE_CROSSCOMPILING)
  # The toolchain file's rules name its directories for clangd, and ccache would make those relative.
  foreach(language IN ITEMS C CXX)
    set(CMAKE_${language}_COMPILE_OBJECT
      "<CMAKE_${language}_COMPILER> <DEFINES> <INCLUDES> <FLAGS> -o <OBJECT> -c <SOURCE>")
  endforeach()
else()
  # A debugger that runs in the root of any checkout finds the sources.
  add_compile_options(-fdebug-prefix-map=${CMAKE_SOURCE_DIR}=/proc/self/cwd)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  # CMake would also name the header, which clang does not need and whose path ccache leaves absolute.
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()
