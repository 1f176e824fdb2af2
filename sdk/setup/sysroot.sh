# The compiler, wasi-libc and libc++. Sourced by setup.sh.

# Raise when libraries that are already installed have to be made again.
readonly sysroot_version=3
# The first wasi-libc whose sockets do without preview 1.
readonly oldest_wasi_libc=20260423

# Chooses the compiler; sets what driver.conf names.
choose_compiler() {
  local candidate
  if [ -n "$wasi_sdk" ]; then
    bin=$wasi_sdk/bin suffix=
    sysroot=$wasi_sdk/share/wasi-sysroot
    for candidate in bin/clang bin/clang++ bin/wasm-ld bin/llvm-ar share/wasi-sysroot; do
      [ -e "$wasi_sdk/$candidate" ] || fail "WASI_SDK_PATH is no wasi-sdk: it has no $candidate"
    done
  else
    find_llvm
    bin=/usr/bin suffix=-$llvm
    sysroot=$toolchain/sysroot
  fi
  clang=$bin/clang$suffix linker=$bin/wasm-ld$suffix archiver=$bin/llvm-ar$suffix
  sysroot_key="$sysroot_version $clang $sysroot"
  # Another release may have been unpacked in the same place.
  [ -z "$wasi_sdk" ] || sysroot_key+=" $(cat "$wasi_sdk/VERSION" 2>/dev/null || true)"
}

# Whether $sysroot is there, made with this compiler, and has exceptions if it is ours.
sysroot_is_ready() {
  [ "$(cat "$stamps/sysroot" 2>/dev/null)" = "$sysroot_key" ] &&
    { [ -n "$wasi_sdk" ] || [ -e "$sysroot/lib/wasm32-wasip2/libunwind.a" ]; }
}

# Downloads into $work/packages wasi-libc and, for the sources of libc++ in it, emscripten.
download_libraries() {
  . "$sdk/debian.sh"
  mkdir "$work/packages"
  cd "$work/packages"
  say "downloading wasi-libc and the sources of libc++ from Debian (20 MB)"
  quietly debian_open sid || fail "Debian's package lists could not be downloaded, try again later: $reason"
  # Without emscripten there is a longer way.
  quietly apt-get "${debian_apt[@]}" download wasi-libc emscripten ||
    quietly apt-get "${debian_apt[@]}" download wasi-libc ||
    fail "wasi-libc could not be downloaded from Debian, try again later: $reason"
}

# Puts Debian's wasi-libc into $work/sysroot and sets wasi_libc_version.
unpack_wasi_libc() {
  local packages=("$work"/packages/wasi-libc_*.deb)
  dpkg-deb --extract "${packages[0]}" "$work/wasi-libc"
  mkdir -p "$work/sysroot/include" "$work/sysroot/lib"
  mv "$work/wasi-libc/usr/include/wasm32-wasip2" "$work/sysroot/include/"
  mv "$work/wasi-libc/usr/lib/wasm32-wasip2" "$work/sysroot/lib/"
  wasi_libc_version=$(dpkg-deb --field "${packages[0]}" Version)
  if [[ $wasi_libc_version =~ git([0-9]{8}) ]] && ((BASH_REMATCH[1] < oldest_wasi_libc)); then
    fail "wasi-libc $wasi_libc_version is too old; $oldest_wasi_libc or newer is needed"
  fi
}

# Builds libc++ into $work/sysroot and sets libcxx_version. Its sources are those that emscripten
# brings along, or else LLVM's own, which are thirty times the download.
build_libcxx() {
  local sources=$work/emscripten/usr/share/emscripten/system/lib version
  mkdir "$work/emscripten"
  if ! { [ -e "$work"/packages/emscripten_*.deb ] &&
    dpkg-deb --extract "$work"/packages/emscripten_*.deb "$work/emscripten" &&
    build_libcxx_of "$sources"; }; then
    say "downloading LLVM's sources (200 MB), because those of emscripten cannot be used"
    sources=$work/llvm
    quietly download_llvm "$sources" --exclude='*/test/*' '*/'{libcxx,libcxxabi,libunwind,libc} ||
      fail "the sources of libc++ could not be downloaded from Debian, try again later: $reason"
    build_libcxx_of "$sources" || fail "libc++ could not be built: $reason"
  fi
  version=$(sed -nE 's/^# *define _LIBCPP_VERSION ([0-9]+)$/\1/p' "$sources/libcxx/include/__config")
  libcxx_version="$((version / 10000)).$((version / 100 % 100)).$((version % 100)), built with exceptions"
}

build_libcxx_of() {
  say "building libc++ with exceptions (half a minute)"
  quietly "$sdk/build-libcxx.sh" "$1" "$work/sysroot" "$bin" "$suffix" "$builtins"
}

# download_llvm DIRECTORY PATTERN… : unpacks these parts of LLVM's sources of this version, or of the
# next if Debian has dropped them.
download_llvm() (
  . "$sdk/debian.sh"
  debian_open sid-sources installed-sources || exit 1
  tarball=$(debian_upstream_tarball "llvm-toolchain-$llvm" "$work") ||
    tarball=$(debian_upstream_tarball "llvm-toolchain-$((llvm + 1))" "$work") || exit 1
  mkdir "$1"
  tar -xf "$tarball" -C "$1" --strip-components=1 --wildcards --no-wildcards-match-slash "${@:2}" ||
    exit 1
  rm "$tarball"
)

# Brings $sysroot into being; sets what driver.conf names of it.
set_up_sysroot() {
  local candidate
  builtins=
  for candidate in "${wasi_sdk:-/usr/lib/llvm-$llvm}"/lib/clang/*/lib/{wasm32-unknown-wasip2/libclang_rt.builtins.a,wasip2/libclang_rt.builtins-wasm32.a,wasi/libclang_rt.builtins-wasm32.a}; do
    if [ -e "$candidate" ]; then
      builtins=$candidate
      break
    fi
  done
  [ -n "$builtins" ] || fail "$clang has no builtins library for wasm32"

  if ! sysroot_is_ready; then
    open_work
    if [ -n "$wasi_sdk" ]; then
      probe_wasi_libc "$sysroot"
      wasi_libc_version="of $wasi_sdk"
      libcxx_version="of $wasi_sdk"
    else
      unpack_wasi_libc
      probe_wasi_libc "$work/sysroot"
      build_libcxx
      rm -rf "$toolchain/sysroot"
      mv "$work/sysroot" "$toolchain/sysroot"
    fi
    {
      echo "clang: $("$clang" --version | head -n 1)"
      echo "wasi-libc: $wasi_libc_version"
      echo "libc++: $libcxx_version"
    } >"$toolchain/versions"
    echo "$sysroot_key" >"$stamps/sysroot"
  fi

  # wasi-sdk has libc++ twice, with exceptions and without; older ones and ours have it once.
  cpp_libraries=$sysroot/lib/wasm32-wasip2/eh
  [ -d "$cpp_libraries" ] || cpp_libraries=$sysroot/lib/wasm32-wasip2
  cpp_include=
  for candidate in wasm32-wasip2/eh/c++/v1 wasm32-wasip2/c++/v1 c++/v1; do
    if [ -d "$sysroot/include/$candidate" ]; then
      cpp_include=$sysroot/include/$candidate
      break
    fi
  done
  [ -n "$cpp_include" ] || fail "$sysroot has no libc++ for wasm32-wasip2"
  exceptions=no
  [ ! -e "$cpp_libraries/libunwind.a" ] || exceptions=yes
}
