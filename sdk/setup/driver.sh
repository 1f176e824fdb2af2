# The compiler driver and its configuration. Sourced by setup.sh.

# Prints the C++ compiler for this machine, if there is one. That of a wasi-sdk has no library for it.
native_compiler() {
  command -v "${CXX_FOR_BUILD:-c++}" || [ -n "$wasi_sdk" ] || [ -z "$llvm_home" ] || echo "$bin/clang++"
}

build_driver() {
  local stamp=$stamps/driver
  mkdir -p "$toolchain/bin"
  if ! up_to_date "$stamp" "$sdk/driver" "$sdk/rewrite"; then
    say "building the compiler driver"
    open_work
    # As one file, since most of the time goes into the standard headers.
    ls "$sdk"/{driver,rewrite}/*.cc | grep -v _test | sed 's/.*/#include "&"/' >"$work/driver.cc"
    "$(native_compiler)" -std=c++20 -O1 -Wall -Wextra -fno-exceptions -fno-rtti \
      "$work/driver.cc" -o "$work/backtab-c++" ||
      fail "the compiler driver could not be built"
    mv "$work/backtab-c++" "$toolchain/bin/backtab-c++"
    touch "$stamp"
  fi
}

# Gives the driver its other names, and the tools those that configure --host looks for.
link_tools() {
  local name triple=wasm32-unknown-linux-musl
  for name in backtab-cc $triple-{cc,c++,gcc,g++}; do ln -sf backtab-c++ "$toolchain/bin/$name"; done
  for name in ar nm ranlib; do ln -sf "$bin/llvm-$name$suffix" "$toolchain/bin/$triple-$name"; done
  ln -sf backtab-c++ "$toolchain/bin/$triple-strip"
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
strip=$bin/llvm-strip$suffix
sysroot=$sysroot
flags=$(grep -v '^#' "$sdk/setup/target.flags" | xargs)
builtins=$builtins
runtime=$toolchain/runtime
prefix=$toolchain/prefix
componentize=$link/component.mjs
wasi-sdk=$wasi_sdk"
  if [ "$(cat "$toolchain/driver.conf" 2>/dev/null)" != "$configuration" ]; then
    link_tools
    # The toolchain may have come from the package @backtab/sdk before.
    rm -f "$stamps/sdk"
    echo "$configuration" >"$toolchain/driver.conf"
  fi
}
