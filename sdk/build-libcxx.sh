#!/usr/bin/env bash
# build-libcxx.sh SOURCES SYSROOT ZONEINFO
#
# Builds libc++, libc++abi and libunwind with WebAssembly exceptions, RTTI, <filesystem> and
# <fstream> into SYSROOT, which has musl's headers. WASM_CC, WASM_CXX and WASM_AR name the tools.
# ZONEINFO is the directory of tzdata. libcxx/README.md lists what is added to the library.
#
# SOURCES has the directories libcxx, libcxxabi and libunwind of LLVM, and its libc under that name or
# as llvm-libc. LLVM's own build files are not used: they need much more of its sources, and they
# compile the standard headers again for each file, which is most of the processor time.
set -euo pipefail
sources=$(readlink -f "$1") sysroot=$(readlink -f "$2") zoneinfo=$3

sdk=$(dirname "$(readlink -f "$0")")
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
include=$sysroot/include/c++/v1
libraries=$sysroot/lib
libc=$sources/llvm-libc
[ -d "$libc" ] || libc=$sources/libc
# The sources of libc++, which are edited too.
src=$build/libcxx/src
mkdir "$build/libcxx"
cp -R "$sources/libcxx/src" "$src"

# The headers, and what CMake would make of their templates.
rm -rf "$include"
mkdir -p "$include" "$libraries"
cp -R "$sources"/{libcxx,libcxxabi,libunwind}/include/. "$include"
configure() {
  local yes='THREADS|MONOTONIC_CLOCK|TERMINAL|THREAD_API_PTHREAD|FILESYSTEM|RANDOM_DEVICE|LOCALIZATION'
  yes+='|UNICODE|WIDE_CHARACTERS|MUSL_LIBC|TIME_ZONE_DATABASE'
  sed -E \
    -e "s/^#cmakedefine01 (_LIBCPP_HAS_($yes))\$/#define \1 1/" \
    -e 's/^#cmakedefine01 ([[:alnum:]_]+)$/#define \1 0/' \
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
    d;}" "$sources/libcxx/modules/$module.cppm.in" >"$sysroot/share/libc++/v1/$module.cppm"
done

# A line break in a script of sed.
newline=$'\\\n'

# edit FILE SCRIPT… : applies each script of sed, and fails if one changes nothing.
edit() {
  local script
  for script in "${@:2}"; do
    sed -E "$script" "$1" >"$build/edited"
    if cmp -s "$1" "$build/edited"; then
      echo "error: nothing in $1 matches $script" >&2
      exit 1
    fi
    cp "$build/edited" "$1"
  done
}

# What g++ has without an option needs no -fexperimental-library here.
cp -R "$sdk/libcxx/include/." "$include"
edit "$include/__config" 's/(define _LIBCPP_HAS_EXPERIMENTAL_(TZDB|SYNCSTREAM)) .*/\1 1/' \
  's/(define _LIBCPP_HAS_EXPERIMENTAL_PSTL) .*/\1 0/'
edit "$include/version" 's,^// (# *define __cpp_lib_(execution|parallel_algorithm) ),\1,'
for header in algorithm chrono coroutine execution memory numeric; do
  edit "$include/$header" "/^# *include <version>/a${newline}#include <__additions/$header.h>"
done
edit "$include/syncstream" "/^# *include <streambuf>/a${newline}#include <__additions/syncstream.h>" \
  's/(basic_syncbuf : public) basic_streambuf/\1 __emitting_buffer/'
exports=$sysroot/share/libc++/v1/std
for header in chrono execution; do edit "$exports/$header.inc" 's/ifdef _LIBCPP_ENABLE_EXPERIMENTAL/if 1/'; done
edit "$exports/chrono.inc" 's,// (using std::chrono::clock_),\1,'
edit "$exports/ostream.inc" '/if 0$/{N;/emit_on_flush/s/if 0/if _LIBCPP_HAS_RTTI/;}'
# As with g++, -fcoroutines works from C++14 on.
for header in "$include"/{coroutine,__coroutine/*.h}; do
  edit "$header" 's/^# *if _LIBCPP_STD_VER >= 20/& || (_LIBCPP_STD_VER >= 14 \&\& !__is_identifier(co_await))/'
done
edit "$include/__coroutine/coroutine_handle.h" "/strong_ordering\$/i${newline}#if _LIBCPP_STD_VER >= 20" \
  "/^operator<=>/,/^}/s/^}/}${newline}#endif/"
# <bits/gcd.h> has libstdc++'s function of this name, which also takes signed numbers.
sed -E -i.old 's/(^|[^[:alnum:]_])__gcd\(/\1__unsigned_gcd(/' "$include/__numeric/gcd_lcm.h"
rm "$include/__numeric/gcd_lcm.h.old"
# shellcheck source=sdk/libcxx/like-libstdcxx.sh
. "$sdk/libcxx/like-libstdcxx.sh"
# libstdc++'s parallel algorithms need oneTBB. A build that searches for it must not find this.
mkdir -p "$libraries/empty"
echo '!<arch>' >"$libraries/empty/libtbb.a"

# -O2 takes a third longer to compile and is hardly faster. Without __unix__, std::messages has no
# catalogs, for which every program with streams would link the file system.
# Messages name source files; programs must not depend on where those were.
flags=($(grep -v '^#' "$sdk/setup/target.flags"))
flags+=("--sysroot=$sysroot" -O1 -DNDEBUG -w "-ffile-prefix-map=$sources/=" "-ffile-prefix-map=$sysroot/="
  "-ffile-prefix-map=$build/=" "-ffile-prefix-map=$sdk/=" -fwasm-exceptions -fvisibility=hidden
  -fvisibility-inlines-hidden -U__unix__)
cpp_flags=("${flags[@]}" -std=c++23 -nostdinc++ -isystem "$include"
  "-I$src" "-I$libc" -DLIBC_NAMESPACE=__llvm_libc_common_utils
  -D_LIBCPP_BUILDING_LIBRARY -D_LIBCXXABI_BUILDING_LIBRARY -DLIBCXX_BUILDING_LIBCXXABI
  -D_LIBCXXABI_USE_FUTEX -D_LIBCPP_USING_GETENTROPY)

# The standard headers, compiled once for all files.
printf '#include <%s>\n' algorithm chrono condition_variable filesystem format fstream functional \
  future locale memory_resource mutex random regex shared_mutex sstream system_error thread \
  unordered_map vector >"$build/standard.h"
"$WASM_CXX" "${cpp_flags[@]}" -fpch-instantiate-templates -x c++-header "$build/standard.h" \
  -o "$build/standard.pch"

# compile OPTION… -- SOURCE…
compile() { "$sdk/compile-many.sh" "$WASM_CXX" "${cpp_flags[@]}" "$@"; }

# library NAME SOURCE… : archives what the sources compile to.
library() {
  local source together=() apart=() stub
  mkdir "$build/$1"
  for source in "${@:2}"; do
    stub=$build/$1/$(basename "$source")
    echo "#include \"$source\"" >"$stub"
    case $source in
      # These set up the headers for themselves, or declare the library's classes anew.
      *_destructor.cpp | */error_category.cpp | */memory.cpp) apart+=("$stub") ;;
      # Every program has it, only to name an exception that it did not catch.
      */cxa_demangle.cpp) compile -Oz -- "$stub" ;;
      *) together+=("$stub") ;;
    esac
  done
  compile -include-pch "$build/standard.pch" -- ${together[@]+"${together[@]}"} || true
  # In another version of libc++, more of them may fail with the precompiled headers.
  for stub in ${together[@]+"${together[@]}"}; do [ -e "${stub%.*}.o" ] || apart+=("$stub"); done
  [ ${#apart[@]} = 0 ] || compile -- "${apart[@]}"
  "$WASM_AR" rcs "$libraries/$1.a" "$build/$1"/*.o
}

# Two files call syscall(), which would link the whole kernel into most programs.
for source in libcxx/src/atomic.cpp libcxxabi/src/cxa_guard.cpp; do
  cat >"$build/$(basename $source)" <<END
#include <unistd.h>
extern "C" long __kernel_futex_time64(long, long, long, long, long, long);
extern "C" long __kernel_gettid(long, long, long, long, long, long);
static long Direct_SYS_gettid() { return __kernel_gettid(0, 0, 0, 0, 0, 0); }
static long Direct_SYS_futex(const volatile void* word, int operation, int value,
                             const void* timeout = nullptr, int = 0, int = 0) {
  return __kernel_futex_time64((long)word, operation, value, (long)timeout, 0, 0);
}
#define syscall(number, ...) Direct_##number(__VA_ARGS__)
#include "$sources/$source"
END
done
# It expects getentropy in another header.
printf '#include <unistd.h>\n#include "%s"\n' "$src/random.cpp" >"$build/random.cpp"

# The time zones have a built-in database, and the default zone is UTC as in the C library.
zones=$src/experimental
cp "$sdk/libcxx/built_in_zones.h" "$zones"
edit "$zones/tzdb.cpp" "1i${newline}#include \"built_in_zones.h\"" \
  's/(^|[^[:alnum:]_])ifstream([^[:alnum:]_]|$)/\1__time_zones::File\2/' \
  's/std::getenv\("TZ"\)/__time_zones::NameInEnvironment()/' \
  "/unable to determine the name of the current time zone/c${newline}__name = \"Etc/UTC\";"
printf 'extern "C" const char __built_in_%s[] = R"(%s\n)";\n' zones "$(<"$zoneinfo/tzdata.zi")" \
  leap_seconds "$(grep -v '^#' "$zoneinfo/leap-seconds.list")" >"$zones/tzdata.cpp"
# These need each other, and most of their time goes into the same templates.
printf '#include "%s.cpp"\n' tzdb tzdb_list time_zone >"$zones/time_zones.cpp"

# list_files PATTERN FILE… : sets `files` to those that exist and do not match.
list_files() {
  local file
  files=()
  while IFS= read -r file; do files+=("$file"); done < <(ls "${@:2}" | grep -vE "$1")
}

# `new` and `delete` are those of libc++abi.
list_files '/(atomic|new|random)\.cpp$' "$src"/{,filesystem/,ryu/}*.cpp "$sdk"/libcxx/src/*.cc
library libc++ "$build"/{atomic,random}.cpp "$zones"/{chrono_exception,time_zones,tzdata}.cpp ${files[@]+"${files[@]}"}
list_files '^$' "$src"/experimental/{keep,log_hardening_failure}.cpp
library libc++experimental ${files[@]+"${files[@]}"}
list_files '/cxa_(noexception|exception_emscripten|exception_js_utils|guard)\.cpp$' "$sources"/libcxxabi/src/*.cpp
library libc++abi "$build/cxa_guard.cpp" ${files[@]+"${files[@]}"}
"$WASM_CC" "${flags[@]}" "-I$sources/libunwind/include" -D_LIBUNWIND_HIDE_SYMBOLS \
  -D_LIBUNWIND_HAS_NO_THREADS -c "$sources/libunwind/src/Unwind-wasm.c" -o "$build/Unwind-wasm.o"
"$WASM_CC" "${flags[@]}" -c "$sdk/libcxx/landing_pads.c" -o "$build/landing_pads.o"
"$WASM_AR" rcs "$libraries/libunwind.a" "$build"/{Unwind-wasm,landing_pads}.o

# runtime/terminate.cc must tell a program's own calls of std::terminate from the compiler's.
edit "$include/__exception/terminate.h" 's/void terminate\(\) _NOEXCEPT/& __asm__("backtab_terminate")/'
