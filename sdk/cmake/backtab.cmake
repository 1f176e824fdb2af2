# CMake toolchain file: builds a CMake project into WASI 0.2 components.
#
#   cmake -S . -B build -DCMAKE_TOOLCHAIN_FILE=…/sdk/cmake/backtab.cmake
#
# Executables are named NAME.wasm; ctest runs them with `backtab run`. `./backtab setup` must have
# been run. See docs/guide/build-systems.md.
if(CMAKE_VERSION VERSION_LESS 3.20)
  message(FATAL_ERROR "backtab needs CMake 3.20 or newer, and this is ${CMAKE_VERSION}")
endif()
# In a project for a very old CMake, an included file has no policies of its own.
cmake_policy(PUSH)
cmake_policy(VERSION 3.20)

set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR wasm32)
# CMake looks for Platform/… here.
list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_LIST_DIR}")

get_filename_component(backtab_root "${CMAKE_CURRENT_LIST_DIR}/../.." ABSOLUTE)
if(NOT "$ENV{BACKTAB_TOOLCHAIN}" STREQUAL "")
  set(backtab_toolchain "$ENV{BACKTAB_TOOLCHAIN}")
elseif(EXISTS "${backtab_root}/package-lock.json")
  set(backtab_toolchain "${backtab_root}/.toolchain")
elseif(IS_ABSOLUTE "$ENV{XDG_CACHE_HOME}")
  set(backtab_toolchain "$ENV{XDG_CACHE_HOME}/backtab/toolchain")
elseif(CMAKE_HOST_WIN32)
  set(backtab_toolchain "$ENV{LOCALAPPDATA}/backtab/toolchain")
else()
  set(backtab_toolchain "$ENV{HOME}/.cache/backtab/toolchain")
endif()
# On Windows the compilers are batch files.
set(backtab_suffix "")
if(CMAKE_HOST_WIN32)
  file(TO_CMAKE_PATH "${backtab_toolchain}" backtab_toolchain)
  set(backtab_suffix .cmd)
endif()
if(NOT EXISTS "${backtab_toolchain}/driver.conf")
  message(FATAL_ERROR "The C++ toolchain is not set up; run ${backtab_root}/backtab setup")
endif()
file(STRINGS "${backtab_toolchain}/driver.conf" backtab_configuration ENCODING UTF-8)
foreach(backtab_line IN LISTS backtab_configuration)
  if(backtab_line MATCHES "^(archiver|flags|names|prefix|ranlib|runtime|sysroot)=(.*)$")
    set(backtab_${CMAKE_MATCH_1} "${CMAKE_MATCH_2}")
  endif()
endforeach()

set(CMAKE_C_COMPILER "${backtab_toolchain}/bin/backtab-cc${backtab_suffix}")
set(CMAKE_CXX_COMPILER "${backtab_toolchain}/bin/backtab-c++${backtab_suffix}")
set(CMAKE_ASM_COMPILER "${backtab_toolchain}/bin/backtab-cc${backtab_suffix}")
set(CMAKE_AR "${backtab_archiver}" CACHE FILEPATH "Archiver")
set(CMAKE_RANLIB "${backtab_ranlib}" CACHE FILEPATH "Archive indexer")
# CMake uses these for link-time optimization.
foreach(backtab_language IN ITEMS ASM C CXX)
  set(CMAKE_${backtab_language}_COMPILER_AR "${backtab_archiver}")
  set(CMAKE_${backtab_language}_COMPILER_RANLIB "${backtab_ranlib}")
endforeach()
set(CMAKE_NM "${backtab_names}" CACHE FILEPATH "Symbol lister")
set(CMAKE_STRIP "${backtab_toolchain}/bin/wasm32-unknown-linux-musl-strip${backtab_suffix}" CACHE FILEPATH "Stripper")

# The build machine's programs may be used; its headers and libraries may not.
# The last has cmake/backtab-config.cmake, for find_package(backtab).
list(APPEND CMAKE_FIND_ROOT_PATH "${backtab_prefix}" "${backtab_runtime}" "${backtab_sysroot}"
  "${backtab_root}/sdk")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
include("${CMAKE_CURRENT_LIST_DIR}/prefixes.cmake")
include("${CMAKE_CURRENT_LIST_DIR}/vendored-headers.cmake")

set(BACKTAB_SHARED_AS_STATIC OFF CACHE BOOL "Treat SHARED and MODULE libraries as STATIC ones")

set(backtab_runs_in "$ENV{BACKTAB_RUNTIME}")
if(NOT backtab_runs_in)
  set(backtab_runs_in auto)
endif()
set(BACKTAB_RUNTIME "${backtab_runs_in}" CACHE STRING "Where programs run: auto, node or browser")
set(BACKTAB_SIM OFF CACHE BOOL "Build with -fsimulation, and run tests with backtab sim")
if(BACKTAB_SIM AND CMAKE_HOST_WIN32)
  message(FATAL_ERROR "BACKTAB_SIM needs Linux or macOS; run each test with backtab sim instead")
elseif(BACKTAB_SIM)
  add_compile_options(-fsimulation)
  add_link_options(-fsimulation)
endif()

# The user's own emulator has precedence. `backtab cmake` sets backtab_runners.
if(NOT CMAKE_CROSSCOMPILING_EMULATOR)
  if(NOT "$ENV{CMAKE_CROSSCOMPILING_EMULATOR}" STREQUAL "")
    set(CMAKE_CROSSCOMPILING_EMULATOR "$ENV{CMAKE_CROSSCOMPILING_EMULATOR}"
      CACHE STRING "What runs programs" FORCE)
  elseif(backtab_runners AND BACKTAB_SIM)
    set(CMAKE_CROSSCOMPILING_EMULATOR "${backtab_runners}/sim")
  elseif(backtab_runners AND NOT BACKTAB_RUNTIME STREQUAL browser)
    set(CMAKE_CROSSCOMPILING_EMULATOR "${backtab_runners}/run")
  else()
    set(CMAKE_CROSSCOMPILING_EMULATOR "${backtab_root}/backtab;run;--runtime=${BACKTAB_RUNTIME}")
    if(BACKTAB_SIM)
      set(CMAKE_CROSSCOMPILING_EMULATOR
        /bin/sh "${CMAKE_CURRENT_LIST_DIR}/simulate.sh" "${backtab_root}/backtab" "${BACKTAB_RUNTIME}")
    elseif(CMAKE_HOST_WIN32)
      list(PREPEND CMAKE_CROSSCOMPILING_EMULATOR node)
    endif()
  endif()
endif()

get_property(backtab_is_check GLOBAL PROPERTY IN_TRY_COMPILE)
if(NOT backtab_is_check AND NOT COMMAND backtab_emulate_tests)
  if(BACKTAB_SIM OR BACKTAB_RUNTIME STREQUAL browser)
    set(backtab_hook "")
  endif()
  configure_file("${CMAKE_CURRENT_LIST_DIR}/emulate-tests.cmake.in"
    "${CMAKE_BINARY_DIR}/backtab-tests.cmake" @ONLY)
  # CTest can start in any directory.
  function(backtab_emulate_tests directory)
    get_property(others DIRECTORY "${directory}" PROPERTY TEST_INCLUDE_FILES)
    set_property(DIRECTORY "${directory}"
      PROPERTY TEST_INCLUDE_FILES "${CMAKE_BINARY_DIR}/backtab-tests.cmake" ${others})
    get_property(children DIRECTORY "${directory}" PROPERTY SUBDIRECTORIES)
    # A source directory can be added again with another binary directory.
    list(REMOVE_ITEM children "${directory}" ${ARGN})
    foreach(child IN LISTS children)
      backtab_emulate_tests("${child}" "${directory}" ${ARGN})
    endforeach()
  endfunction()
  cmake_language(DEFER DIRECTORY "${CMAKE_SOURCE_DIR}" CALL backtab_emulate_tests "${CMAKE_SOURCE_DIR}")
endif()
cmake_policy(POP)
