# shellcheck shell=bash disable=SC2034,SC2154
# Which LLVM compiles. Sourced by setup.sh.

# The first LLVM that this toolchain was made for.
readonly oldest_llvm=22
readonly llvm_tools=(clang clang++ wasm-ld llvm-ar llvm-nm llvm-objcopy)

# The highest version named in the lines of standard input, if it is high enough.
newest_llvm() {
  sed -nE 's/^[^0-9]*([0-9]+).*/\1/p' | sort -n |
    awk -v oldest=$oldest_llvm '$1 >= oldest { newest = $1 } END { if (newest) print newest }'
}

# Sets $llvm to the version of Debian's LLVM that was used before, or the newest that is installed.
find_installed_debian_llvm() {
  llvm=$(readlink "$toolchain/llvm" || true)
  [[ $llvm = /usr/lib/llvm-* && -e $llvm/bin/clang ]] || llvm=$(printf '%s\n' /usr/lib/llvm-*/bin/clang)
  llvm=$(newest_llvm <<<"$llvm")
}

# The same, or else the newest that Debian serves.
find_debian_llvm() {
  find_installed_debian_llvm
  if [ -z "$llvm" ] && command -v apt-cache >/dev/null; then
    read_package_lists
    llvm=$(apt-cache search --names-only '^clang-[0-9]+$' | newest_llvm)
  fi
  [ -n "$llvm" ] || fail "clang $oldest_llvm or newer is missing, and this system's packages have none;" \
    "install conda-forge's clangxx, lld and llvm-tools, or set WASI_SDK_PATH to a wasi-sdk"
}

# missing_tool DIRECTORY : prints the first tool that an LLVM lacks.
missing_tool() {
  local tool
  for tool in "${llvm_tools[@]}"; do
    if [ ! -e "$1/bin/$tool" ]; then
      echo "bin/$tool"
      return
    fi
  done
}

# Prints the directory of a complete LLVM that is new enough: the one used before, or the one in PATH.
other_llvm() {
  local directory
  for directory in "$(readlink "$toolchain/llvm")" "$(command -v clang | sed 's|/bin/clang$||')"; do
    [[ -n $directory && $directory != /usr/lib/llvm-* && -z $(missing_tool "$directory") ]] || continue
    if [ -n "$("$directory/bin/clang" -dumpversion | newest_llvm)" ]; then
      echo "$directory"
      return
    fi
  done
}

# Sets what driver.conf names of the compiler, $llvm to its version, and $llvm_home to its directory
# unless it is Debian's.
choose_compiler() {
  local lacks
  llvm_home=${wasi_sdk:-${BACKTAB_LLVM-}}
  if [ -n "$llvm_home" ]; then
    [ -n "$wasi_sdk" ] || llvm_home=$(realpath -ms "${llvm_home%/bin}")
    lacks=$(missing_tool "$llvm_home")
    [ -z "$lacks" ] || [ -z "$wasi_sdk" ] || fail "WASI_SDK_PATH is no wasi-sdk: it has no $lacks"
    [ -z "$lacks" ] || fail "BACKTAB_LLVM is no complete LLVM: it has no $lacks"
  else
    find_installed_debian_llvm
    # Changing the compiler means building everything again.
    [[ -n $llvm && $(readlink "$toolchain/llvm" || echo /usr/lib/llvm-) = /usr/lib/llvm-* ]] || llvm_home=$(other_llvm)
  fi
  if [ -n "$llvm_home" ]; then
    bin=$llvm_home/bin suffix=
    llvm=$("$bin/clang" -dumpversion | newest_llvm)
    [ -n "$llvm" ] || fail "$bin/clang is too old; install LLVM $oldest_llvm or newer"
  else
    [ -n "$llvm" ] || find_debian_llvm
    bin=/usr/bin suffix=-$llvm
  fi
  clang=$bin/clang$suffix linker=$bin/wasm-ld$suffix archiver=$bin/llvm-ar$suffix
}

# $toolchain/llvm leads to the LLVM for this machine, for the next set-up and for the linters. A
# wasi-sdk compiles only for WebAssembly.
remember_llvm() {
  local directory=${llvm_home:-/usr/lib/llvm-${llvm-}}
  [ -z "$wasi_sdk" ] || directory=/usr/lib/llvm-${llvm-}
  [ -e "$directory/bin/clang" ] || return 0
  if [ ! -e "$toolchain/llvm/bin/clang" ] || [ -n "${BACKTAB_LLVM-}" ]; then ln -sfn "$directory" "$toolchain/llvm"; fi
}
