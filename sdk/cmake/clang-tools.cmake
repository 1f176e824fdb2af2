# Tells the tools that parse a compiler's command themselves what the driver would add to it.
cmake_policy(VERSION 3.20)

# clangd and clang-tidy read these rules from compile_commands.json. Unlike CMAKE_CXX_FLAGS, a rule is
# neither replaced by projects nor passed on to this machine's compiler.
function(backtab_set_compile_rules)
  # Other versions of LLVM may not know its internal options.
  string(REGEX REPLACE " -(mllvm|Xclang) [^ ]+" "" target "${backtab_flags}")
  set(directories ${backtab_own_prefix} "${backtab_prefix}" "${backtab_runtime}")
  list(REMOVE_DUPLICATES directories)
  list(TRANSFORM directories REPLACE ".+" "-isystem \"\\0/include\"")
  list(JOIN directories " " headers)
  string(APPEND headers " \"-idirafter${backtab_runtime}/compiler-rt/include\"")
  set(options "${target} \"--sysroot=${backtab_sysroot}\" <DEFINES> <INCLUDES> <FLAGS> ${headers}")
  string(REPLACE "$" "\\$$" options "${options}")
  foreach(language IN ITEMS C CXX)
    set(CMAKE_${language}_COMPILE_OBJECT
      "<CMAKE_${language}_COMPILER> ${options} -o <OBJECT> -c <SOURCE>" PARENT_SCOPE)
  endforeach()
endfunction()
backtab_set_compile_rules()

# The driver starts the scanner of C++ modules, which would refuse options such as -fsimulation.
if(CMAKE_CXX_SCANDEP_SOURCE)
  string(REGEX REPLACE "llvm-nm([^/]*)$" "clang-scan-deps\\1" backtab_scanner "${backtab_names}")
  string(REGEX REPLACE "^.*<CMAKE_CXX_COMPILER> <DEFINES>"
    "<CMAKE_CXX_COMPILER> --scan-modules \"${backtab_scanner}\" <DEFINES>"
    CMAKE_CXX_SCANDEP_SOURCE "${CMAKE_CXX_SCANDEP_SOURCE}")
  # Some distributions of LLVM lack it, and only projects with modules need it.
  if(NOT EXISTS "${backtab_scanner}" AND NOT DEFINED CMAKE_CXX_SCAN_FOR_MODULES)
    set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  endif()
endif()
