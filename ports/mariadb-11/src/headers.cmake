# Precompiles the headers that nearly all files of the server and of InnoDB include. A typical file then
# takes a fifth of the time.

# A file with such a line gets other declarations from the headers, or is a generated parser.
set(backtab_switches "^# *(define +(MYSQL_(CLIENT|LEX|SERVER)|YYBISON|FLEX_SCANNER)|include .sql_plugin)")

function(backtab_precompile target)
  list(TRANSFORM ARGN REPLACE ".+" "$<$<COMPILE_LANGUAGE:CXX>:<\\0$<ANGLE-R>>" OUTPUT_VARIABLE headers)
  target_precompile_headers(${target} PRIVATE ${headers})
  target_compile_options(${target} PRIVATE "SHELL:-Xclang -fno-pch-timestamp")
  get_target_property(sources ${target} SOURCES)
  get_target_property(directory ${target} SOURCE_DIR)
  foreach(source IN LISTS sources)
    get_filename_component(path ${source} ABSOLUTE BASE_DIR ${directory})
    set(differs YES)
    if(EXISTS ${path})
      file(STRINGS ${path} differs REGEX "${backtab_switches}")
    endif()
    if(differs)
      set_source_files_properties(${path} TARGET_DIRECTORY ${target} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
    endif()
  endforeach()
endfunction()

cmake_language(DEFER CALL backtab_precompile sql mariadb.h sql_priv.h sql_class.h)
cmake_language(DEFER CALL backtab_precompile innobase
  univ.i dict0dict.h btr0btr.h trx0trx.h lock0lock.h que0que.h srv0srv.h log.h)

# Only directories of the build or the sources are searched before MariaDB's own. The copy keeps its date
# unless its text changes, since nearly all files depend on it.
foreach(header my_rdtsc.h sslopt-case.h)
  configure_file(${CMAKE_CURRENT_LIST_DIR}/include/${header} ${CMAKE_BINARY_DIR}/backtab/include/${header} COPYONLY)
endforeach()
include_directories(BEFORE "$<$<COMPILE_LANGUAGE:CXX>:${CMAKE_BINARY_DIR}/backtab/include>")
