# A triplet for vcpkg; see docs/guide/build-systems.md.
set(VCPKG_TARGET_ARCHITECTURE wasm32)
set(VCPKG_CMAKE_SYSTEM_NAME Linux)
set(VCPKG_CRT_LINKAGE static)
set(VCPKG_LIBRARY_LINKAGE static)
set(VCPKG_CHAINLOAD_TOOLCHAIN_FILE "${CMAKE_CURRENT_LIST_DIR}/../cmake/backtab.cmake")
set(VCPKG_MAKE_BUILD_TRIPLET --host=wasm32-unknown-linux-musl)
# On Windows, vcpkg clears the environment.
set(VCPKG_ENV_PASSTHROUGH_UNTRACKED BACKTAB_TOOLCHAIN PATH)
