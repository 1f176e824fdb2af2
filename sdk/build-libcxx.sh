#!/usr/bin/env bash
# build-libcxx.sh SOURCES SYSROOT CLANG_BIN_DIRECTORY SUFFIX BUILTINS
#
# Builds libc++, libc++abi and libunwind with WebAssembly exceptions, RTTI, <filesystem> and
# <fstream> into SYSROOT, beside wasi-libc. The tools are CLANG_BIN_DIRECTORY/clang$SUFFIX and so on,
# and BUILTINS is the library of compiler-rt.
#
# SOURCES has the directories libcxx, libcxxabi and libunwind of LLVM, and its libc under that name or
# as llvm-libc. LLVM's own build files are not used: they need much more of its sources, and they
# compile the standard headers again for each file, which is most of the processor time.
set -euo pipefail
sources=$(readlink -f "$1") sysroot=$(readlink -f "$2") bin=$3 suffix=$4 builtins=$5

build=$(mktemp -d)
trap 'wait; rm -rf "$build"' EXIT
target=wasm32-wasip2
include=$sysroot/include/$target/c++/v1
libraries=$sysroot/lib/$target
libc=$sources/llvm-libc
[ -d "$libc" ] || libc=$sources/libc

# The headers, and what CMake would make of their templates.
rm -rf "$include"
mkdir -p "$include" "$libraries"
cp -R "$sources"/{libcxx,libcxxabi,libunwind}/include/. "$include"
configure() {
  local yes='THREADS|MONOTONIC_CLOCK|TERMINAL|THREAD_API_PTHREAD|FILESYSTEM|RANDOM_DEVICE|LOCALIZATION'
  yes+='|UNICODE|WIDE_CHARACTERS'
  sed -E \
    -e "s/^#cmakedefine01 (_LIBCPP_HAS_($yes))\$/#define \1 1/" \
    -e 's/^#cmakedefine01 (\w+)$/#define \1 0/' \
    -e 's/^#cmakedefine (_LIBCPP_ABI_VERSION) .*/#define \1 1/' \
    -e 's/^#cmakedefine (_LIBCPP_ABI_NAMESPACE) .*/#define \1 __1/' \
    -e 's/^#cmakedefine (_LIBCPP_PSTL_BACKEND_STD_THREAD)$/#define \1/' \
    -e 's/^#cmakedefine (_LIBCPP_(HARDENING_MODE|ASSERTION_SEMANTIC)_DEFAULT) .*/#define \1 2/' \
    -e '/^#cmakedefine/d' -e '/^@.*@$/d' \
    -e 's/@LIBCXX_CONFIG_SITE_MODULE_ENTRY@/textual header "__config_site"/' "$1"
}
for file in __config_site module.modulemap; do configure "$include/$file.in" >"$include/$file"; done
if [ ! -e "$include/__assertion_handler" ]; then
  cp "$sources/libcxx/vendor/llvm/default_assertion_handler.in" "$include/__assertion_handler"
fi
rm -f "$include"/{CMakeLists.txt,*.in}
for module in std std.compat; do
  mkdir -p "$sysroot/share/libc++/v1"
  cp -R "$sources/libcxx/modules/$module" "$sysroot/share/libc++/v1/"
  (cd "$sources/libcxx/modules" && printf '#include "%s"\n' "$module"/*.inc) >"$build/parts"
  sed -E -e "/^@.*_INCLUDE_SOURCES@/{r $build/parts
    d}" "$sources/libcxx/modules/$module.cppm.in" >"$sysroot/share/libc++/v1/$module.cppm"
done

# Messages name source files; programs must not depend on where those were.
flags=(--target=$target "--sysroot=$sysroot" -O2 -DNDEBUG -w "-ffile-prefix-map=$sources/="
  -fwasm-exceptions -mllvm -wasm-use-legacy-eh=false
  -matomics -mbulk-memory -ftls-model=local-exec -U__wasm_atomics__
  -isystem "$(dirname "$(readlink -f "$0")")/compat/include"
  -fvisibility=hidden -fvisibility-inlines-hidden -D_WASI_EMULATED_SIGNAL)
cpp_flags=("${flags[@]}" -std=c++23 -nostdinc++ -isystem "$include"
  "-I$sources/libcxx/src" "-I$libc" -DLIBC_NAMESPACE=__llvm_libc_common_utils
  -D_LIBCPP_BUILDING_LIBRARY -D_LIBCXXABI_BUILDING_LIBRARY -DLIBCXX_BUILDING_LIBCXXABI)

# The standard headers, compiled once for all files.
printf '#include <%s>\n' algorithm chrono condition_variable filesystem format fstream functional \
  future locale memory_resource mutex random regex shared_mutex sstream system_error thread \
  unordered_map vector >"$build/standard.h"
"$bin/clang++$suffix" "${cpp_flags[@]}" -fpch-instantiate-templates -x c++-header "$build/standard.h" \
  -o "$build/standard.pch"

# compile_cpp SOURCE OBJECT : the few files that set up the headers for themselves, or declare the
# library's classes anew, do not compile with the precompiled ones.
compile_cpp() {
  "$bin/clang++$suffix" "${cpp_flags[@]}" -include-pch "$build/standard.pch" -c "$1" -o "$2" 2>/dev/null ||
    "$bin/clang++$suffix" "${cpp_flags[@]}" -c "$1" -o "$2"
}

# library NAME SOURCE… : archives what the sources compile to, as many at once as there are processors.
library() {
  local name=$1 source running=0
  mkdir "$build/$name"
  for source in "${@:2}"; do
    if ((running == $(nproc))); then
      wait -n
      running=$((running - 1))
    fi
    compile_cpp "$source" "$build/$name/$(basename "$source").o" &
    running=$((running + 1))
  done
  while ((running > 0)); do
    wait -n
    running=$((running - 1))
  done
  "$bin/llvm-ar$suffix" rcs "$libraries/$name.a" "$build/$name"/*.o
}

# Atomics that are waited for go to sleep only on systems that libc++ knows; on others it looks again
# and again. One of these has a function for it that sdk/compat can have, too.
mkdir "$build/sys"
cat >"$build/sys/umtx.h" <<'END'
extern "C" int _umtx_op(void *, int, long long, void *, void *);
enum { UMTX_OP_WAIT = 2, UMTX_OP_WAKE = 3 };
END
cat >"$build/atomic.cpp" <<END
#include <__atomic/contention_t.h>
#include <__thread/timed_backoff_policy.h>
#include <atomic>
#include <climits>
#include <cstring>
#include <functional>
#include <thread>
#define __FreeBSD__ 1
#undef __SIZEOF_LONG__
#define __SIZEOF_LONG__ 8
#include "$sources/libcxx/src/atomic.cpp"
END
cpp_flags+=("-I$build")

# `new` and `delete` are those of libc++abi.
mapfile -t files < <(ls "$sources"/libcxx/src/{,filesystem/,ryu/}*.cpp | grep -vE '/(atomic|new)\.cpp$')
library libc++ "$build/atomic.cpp" "${files[@]}"
mapfile -t files < <(ls "$sources"/libcxx/src/experimental/{keep,log_hardening_failure}.cpp)
library libc++experimental "${files[@]}"
# Destructors of thread_local objects are run by sdk/compat.
mapfile -t files < <(ls "$sources"/libcxxabi/src/*.cpp |
  grep -vE '/cxa_(noexception|exception_emscripten|exception_js_utils|thread_atexit)\.cpp$')
library libc++abi "${files[@]}"
"$bin/clang$suffix" "${flags[@]}" "-I$sources/libunwind/include" -D_LIBUNWIND_HIDE_SYMBOLS \
  -D_LIBUNWIND_HAS_NO_THREADS -c "$sources/libunwind/src/Unwind-wasm.c" -o "$build/Unwind-wasm.o"
"$bin/llvm-ar$suffix" rcs "$libraries/libunwind.a" "$build/Unwind-wasm.o"

# Whatever one part needs of another, or of wasi-libc, has to be there.
"$bin/clang$suffix" --target=$target -mexception-handling \
  -c "$(dirname "$(readlink -f "$0")")/runtime/cpp_exception.S" -o "$build/cpp_exception.o"
"$bin/wasm-ld$suffix" -o "$build/all.wasm" --no-entry --whole-archive \
  "$libraries"/{libc++,libc++abi,libunwind}.a --no-whole-archive "$build/cpp_exception.o" \
  --allow-undefined-file=<(echo _umtx_op) \
  "-L$libraries" -lc -lwasi-emulated-signal "$builtins"
