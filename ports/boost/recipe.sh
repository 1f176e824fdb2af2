title=Boost
about="Boost's headers, including Asio and Beast, and its usual compiled libraries"
release=bookworm
package=boost1.74
debian_patches=all
license=BSL-1.0
license_files=LICENSE_1_0.txt
depends=zlib
binaries=libboost1.74-dev

build() {
  local wrapper=$stage/include/boost/mpl/aux_/integral_wrapper.hpp
  mv "$unpacked/libboost1.74-dev/usr/include/boost" "$stage/include"
  # MPL names the values next to an enum's, which clang no longer takes for constants unless it is told to
  # fold them. numeric_cast, Boost.Thread and Boost.Log would not compile.
  sed -E 's/BOOST_MPL_AUX_STATIC_CAST\(AUX_WRAPPER_VALUE_TYPE, \(value [+-] 1\)\)/(__builtin_constant_p(0) ? & : value)/' \
    "$wrapper" >wrapper.hpp
  mv wrapper.hpp "$wrapper"
  # This version does not know that libc++ has removed std::unary_function.
  printf '#ifndef BOOST_NO_CXX98_FUNCTION_BASE\n#define BOOST_NO_CXX98_FUNCTION_BASE\n#endif\n' \
    >>"$stage/include/boost/config/stdlib/libcpp.hpp"
  # Boost.Log's namespace would depend on whether a program expects the shared library.
  echo '#define v2s_mt_posix v2_mt_posix' >>"$stage/include/boost/config/stdlib/libcpp.hpp"
  make -f "$port/libraries.mk" "port=$port" "stage=$stage"
  install_cmake_package
}

# A project for CMake 3.30 or later finds Boost only through these files.
install_cmake_package() {
  local version=1.74.0 archive name folder
  local config=$stage/lib/cmake/Boost-$version/BoostConfig.cmake
  mkdir -p "$stage/lib/cmake"
  cp -r "$unpacked"/libboost1.74-dev/usr/lib/*/cmake/Boost-$version "$stage/lib/cmake"
  cat - "$config" >config.cmake <<'EOF'
# Older projects keep the module FindBoost, whose variables differ: Boost_VERSION can be 107400.
if(CMAKE_PARENT_LIST_FILE MATCHES "/FindBoost.cmake$")
  set(Boost_FOUND FALSE)
  return()
endif()
EOF
  mv config.cmake "$config"
  for archive in "$stage"/lib/libboost_*.a libboost_headers.a; do
    name=$(basename "$archive" .a)
    name=${name#lib}
    folder=$stage/lib/cmake/$name-$version
    mkdir "$folder"
    cp "$port/component-config.cmake" "$folder/$name-config.cmake"
    cp "$stage/lib/cmake/Boost-$version/BoostConfigVersion.cmake" "$folder/$name-config-version.cmake"
  done
}
