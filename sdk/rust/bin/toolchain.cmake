# The toolchain file of the crate cmake. It passes on the flags of the crate cc, which cc.sh has to correct.
include("${CMAKE_CURRENT_LIST_DIR}/../toolchain.cmake")
set(CMAKE_C_COMPILER "${CMAKE_CURRENT_LIST_DIR}/backtab-cc")
set(CMAKE_CXX_COMPILER "${CMAKE_CURRENT_LIST_DIR}/backtab-c++")
set(CMAKE_ASM_COMPILER "${CMAKE_C_COMPILER}")
