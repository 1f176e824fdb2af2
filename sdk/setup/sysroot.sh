# musl, libc++ and the compiler's builtins. Sourced by setup.sh.

# Raise when libraries that are already installed have to be made again.
readonly sysroot_version=4
# The release of musl that sdk/libc was written for. It uses musl's internal headers.
readonly musl_version=1.2.6
readonly musl_hash=SHA256:d585fd3b613c66151fc3249e8ed44f77020cb5e6c1e635a616d3f9f82460512a

sysroot=$toolchain/sysroot

# What the sysroot is made with. The compiler's real path is known only after it is installed.
sysroot_key() {
  echo "$sysroot_version $(readlink -m "$clang") $(cd "$sdk" &&
    find libc/arch libc/omitted.txt setup/target.flags -type f | LC_ALL=C sort | xargs cat | cksum)"
}

# Whether $sysroot is there, made with this compiler and these sources.
sysroot_is_ready() {
  [ "$(cat "$stamps/sysroot" 2>/dev/null)" = "$(sysroot_key)" ] && [ -e "$sysroot/src/musl.a" ]
}

# Downloads into $work/packages musl's source, Linux's headers, wasi-libc for its description of WASI,
# and emscripten for the sources of libc++ and dlmalloc.
download_libraries() {
  . "$sdk/debian.sh"
  mkdir "$work/packages"
  cd "$work/packages"
  say "downloading the sources of musl and libc++ from Debian (22 MB)"
  quietly debian_open sid || fail "Debian's package lists could not be downloaded, try again later: $reason"
  quietly apt-get "${debian_apt[@]}" download linux-libc-dev wasi-libc emscripten ||
    fail "the libraries could not be downloaded from Debian, try again later: $reason"
  # Asking for the file by name saves reading the list of source packages.
  quietly debian_pool_file "main/m/musl/musl_$musl_version.orig.tar.gz" $musl_hash || quietly download_newest_musl ||
    fail "musl could not be downloaded from Debian, try again later: $reason"
}

download_newest_musl() (
  rm -f musl_*
  debian_open sid-sources && debian_upstream_tarball musl .
)

# unpack NAME : puts the files of a downloaded package into $work/NAME.
unpack() {
  dpkg-deb --extract "$work/packages/$1"_*.deb "$work/$1"
  keep_notice "$1" "$work/$1/usr/share/doc/$1/copyright"
}

# keep_notice NAME FILE : programs contain parts of these libraries; see libc/README.md.
keep_notice() { [ ! -e "$2" ] || install -D -m 644 "$2" "$work/sysroot/share/licenses/$1"; }

package_version() { dpkg-deb --field "$work/packages/$1"_*.deb Version; }

# Builds musl into $work/sysroot and sets found_musl to its version.
build_musl() {
  local sources=$work/sysroot/src name
  mkdir -p "$sources/musl" "$work/sysroot/lib"
  tar -xf "$work"/packages/musl_*.tar.* -C "$sources/musl" --strip-components=1 --no-same-owner
  found_musl=$(cat "$sources/musl/VERSION")
  if [ "$found_musl" != $musl_version ]; then
    [ "$(printf '%s\n' $musl_version "$found_musl" | sort -V | head -n 1)" = $musl_version ] ||
      fail "musl $found_musl is too old; $musl_version or newer is needed"
    warn "Debian has replaced musl $musl_version by $found_musl, which is not tested; run make test"
  fi
  unpack linux-libc-dev
  keep_notice musl "$sources/musl/COPYRIGHT"
  mv "$work/linux-libc-dev" "$sources/linux"
  say "building musl (a quarter of a minute)"
  quietly "$sdk/build-musl.sh" headers "$work/sysroot" "$bin" "$suffix" &&
    quietly "$sdk/build-musl.sh" library "$work/sysroot" "$bin" "$suffix" ||
    fail "musl could not be built: $reason"
  # Builds name these, and all their functions are in libc.a.
  for name in crypt dl m pthread resolv rt util xnet anl setjmp c-printscan-{long-double,no-floating-point} \
    wasi-emulated-{getpid,mman,process-clocks,signal}; do
    "$archiver" rc "$work/sysroot/lib/lib$name.a"
  done
}

# Takes of wasi-libc the component type of a command, and the bindings for programs that call WASI.
take_wasi_bindings() {
  local from=$work/wasi-libc/usr to=$work/sysroot/src/wasi
  unpack wasi-libc
  mkdir "$to"
  cp "$from"/include/wasm32-wasip2/wasi/{api,wasip2,__generated_wasip2}.h "$work/sysroot/include/wasm32-wasip2/wasi" &&
    "$bin/llvm-objcopy$suffix" "--dump-section=component-type=$to/command.type" \
      "$from/lib/wasm32-wasip2/crt1-command.o" /dev/null &&
    "$archiver" x "--output=$to" "$from/lib/wasm32-wasip2/libc.a" wasip2.c.obj wasip2_component_type.o &&
    mv "$to"/wasip2.{c.obj,o} ||
    fail "wasi-libc $(package_version wasi-libc) lacks the bindings of WASI 0.2 where they are expected"
}

# Builds libc++ into $work/sysroot and sets libcxx_version. Its sources are those that emscripten
# brings along, or else LLVM's own, which are thirty times the download.
build_libcxx() {
  local sources=$work/emscripten/usr/share/emscripten/system/lib version
  if ! build_libcxx_of "$sources"; then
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
  quietly "$sdk/build-libcxx.sh" "$1" "$work/sysroot" "$bin" "$suffix"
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

download_builtins() (
  . "$sdk/debian.sh"
  cd "$work" && debian_open sid || exit
  # They depend on no version of the compiler, and Debian drops old ones.
  package=$(apt-cache "${debian_apt[@]}" depends libclang-rt-dev-wasm32 | sed -n 's/^ *Depends: //p')
  apt-get "${debian_apt[@]}" download "libclang-rt-$llvm-dev-wasm32" || apt-get "${debian_apt[@]}" download "$package" || exit
  dpkg-deb --extract libclang-rt-*.deb builtins
)

# Sets $builtins to compiler-rt's library for wasm32. conda-forge's clang has none, and gets Debian's.
find_builtins() {
  local downloaded=$toolchain/builtins/libclang_rt.builtins.a
  for builtins in "${llvm_home:-/usr/lib/llvm-$llvm}"/lib/clang/*/lib/{wasm32-unknown-wasip2/libclang_rt.builtins.a,wasip2/libclang_rt.builtins-wasm32.a,wasi/libclang_rt.builtins-wasm32.a} "$downloaded"; do
    [ ! -e "$builtins" ] || return 0
  done
  say "downloading the compiler's builtins for WebAssembly from Debian"
  open_work
  quietly download_builtins || fail "the builtins could not be downloaded from Debian, try again later: $reason"
  mkdir -p "$toolchain/builtins"
  cp "$work"/builtins/usr/share/doc/*/copyright "$toolchain/builtins"
  mv "$work"/builtins/usr/lib/llvm-*/lib/clang/*/lib/wasi/libclang_rt.builtins-wasm32.a "$downloaded"
}

# Brings $sysroot into being; sets what driver.conf names of it.
set_up_sysroot() {
  find_builtins
  if ! sysroot_is_ready; then
    open_work
    build_musl
    take_wasi_bindings
    unpack emscripten
    install -D -m 644 -t "$work/sysroot/src/dlmalloc" "$work/emscripten/usr/share/emscripten/system/lib/dlmalloc.c" ||
      fail "emscripten $(package_version emscripten) lacks dlmalloc.c"
    build_libcxx
    rm -rf "$toolchain/sysroot"
    mv "$work/sysroot" "$toolchain/sysroot"
    {
      echo "clang: $("$clang" --version | head -n 1)"
      echo "musl: $found_musl"
      echo "Linux headers: $(package_version linux-libc-dev)"
      echo "wasi-libc: $(package_version wasi-libc), for its bindings"
      echo "libc++: $libcxx_version"
    } >"$toolchain/versions"
    sysroot_key >"$stamps/sysroot"
  fi
}
