# The compiler driver and its configuration. Sourced by setup.sh.

build_driver() {
  local stamp=$stamps/driver
  mkdir -p "$toolchain/bin"
  if ! up_to_date "$stamp" "$sdk/driver" "$sdk"/compat/*_calls.def; then
    say "building the compiler driver"
    open_work
    # As one file, since most of the time goes into the standard headers.
    ls "$sdk"/driver/*.cc | grep -v _test | sed 's/.*/#include "&"/' >"$work/driver.cc"
    "${CXX_FOR_BUILD:-c++}" -std=c++20 -O1 -Wall -Wextra -fno-exceptions -fno-rtti \
      "$work/driver.cc" -o "$work/backtab-c++" ||
      fail "the compiler driver could not be built"
    mv "$work/backtab-c++" "$toolchain/bin/backtab-c++"
    ln -sf backtab-c++ "$toolchain/bin/backtab-cc"
    ln -sf backtab-c++ "$toolchain/bin/backtab-ld"
    touch "$stamp"
  fi
}

# Tells the driver where everything is.
configure_driver() {
  local configuration
  configuration="# Written by sdk/setup.sh; read by the compiler driver.
clang=$clang
clang++=$bin/clang++$suffix
linker=$linker
archiver=$archiver
ranlib=$bin/llvm-ranlib$suffix
names=$bin/llvm-nm$suffix
sysroot=$sysroot
c++-include=$cpp_include
c++-libraries=$cpp_libraries
builtins=$builtins
runtime=$toolchain/runtime
compat=$sdk/compat/include
componentize=$link/component.mjs
wasi-sdk=$wasi_sdk
exceptions=$exceptions"
  if [ "$(cat "$toolchain/driver.conf" 2>/dev/null)" != "$configuration" ]; then
    echo "$configuration" >"$toolchain/driver.conf"
  fi
}
