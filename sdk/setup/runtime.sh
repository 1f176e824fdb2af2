# What programs are linked with beside libc++: wasi-libc, which is checked here, and the runtime, which
# is built here of runtime/ and compat/. Sourced by setup.sh, whose functions and variables it uses.

# The newest that the tests have run with: of Debian's wasi-libc the date, of wasi-sdk the number.
readonly newest_wasi_libc=20260423 newest_wasi_sdk=33
# The host that newer ones are tried in.
readonly jco_version=1.35.0

# Checks that sockets are there and that nothing of preview 1 is needed for them.
probe_wasi_libc() {
  open_work
  cat >"$work/probe.c" <<'END'
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>
int main(void) {
  char byte = (char)inet_addr("127.0.0.1");
  int descriptor = socket(AF_INET, SOCK_STREAM, 0);
  return (int)(write(descriptor, &byte, 1) + read(descriptor, &byte, 1));
}
END
  "$clang" --target=wasm32-wasip2 "--sysroot=$1" -nostartfiles -nodefaultlibs "-fuse-ld=$linker" \
    "$work/probe.c" "$1/lib/wasm32-wasip2/crt1-command.o" -lc "$builtins" -o "$work/probe.wasm" ||
    fail "a socket program does not link with this wasi-libc"
  if grep -q wasi_snapshot_preview1 "$work/probe.wasm"; then
    fail "this wasi-libc uses preview 1 for sockets; $oldest_wasi_libc or newer is needed"
  fi
}

# The functions and variables that objects and the members of archives define, sorted.
global_symbols() {
  "$bin/llvm-nm$suffix" --defined-only --extern-only --format=just-symbols --quiet "$@" 2>/dev/null |
    sed -e '/:$/d' -e '/^$/d' | LC_ALL=C sort -u
}

# Also the functions that only one file uses.
all_symbols() { "$bin/llvm-nm$suffix" --defined-only --format=just-symbols --quiet "$1" 2>/dev/null; }

# compile_library LIBRARY DIRECTORY FLAG… : makes the archive LIBRARY of the sources in DIRECTORY.
compile_library() {
  local source objects=$work/objects
  mkdir "$objects"
  for source in "$2"/*.[cS]; do
    "$clang" "${@:3}" -c "$source" -o "$objects/$(basename "$source").o" ||
      fail "$source does not compile"
  done
  "$archiver" rcs "$1" "$objects"/*.o
  rm -r "$objects"
}

# give_way DIRECTORY OWN… : whatever wasi-libc has, programs get the runtime's functions. Of each
# library of wasi-libc that has some of those in the files OWN too, DIRECTORY gets a copy that does
# not offer these. Where wasi-libc itself calls fcntl, to open a FILE, it gets one without locks and
# duplicates (compat/src/file_flags.c), which most programs do not need.
give_way() {
  local library name symbols
  mkdir "$1"
  global_symbols "${@:2}" >"$work/ours"
  for library in "$sysroot"/lib/wasm32-wasip2/*.a; do
    name=$(basename "$library")
    [[ $name != libc++* ]] || continue
    mapfile -t symbols < <(global_symbols "$library" | LC_ALL=C comm -12 "$work/ours" -)
    [ ${#symbols[@]} -gt 0 ] || continue
    node "$link/bind-symbols.mjs" local "$library" "$1/$name" "${symbols[@]}" fcntl=_fctl &&
      "$bin/llvm-ranlib$suffix" "$1/$name" || fail "$library could not be adapted"
  done
}

# The objects and the library that every program is linked with.
set_up_runtime() {
  local stamp=$stamps/runtime runtime flags part paths symbols
  up_to_date "$stamp" "$sdk/runtime" "$sdk/compat" "$link" "$sdk/setup/runtime.sh" "$stamps/sysroot" && return
  say "building the runtime library"
  open_work
  runtime=$work/runtime
  mkdir "$runtime"
  # What is edited meanwhile is newer than this.
  touch "$work/begun"
  # Programs must not depend on where they were linked.
  paths=("-ffile-prefix-map=$root/=" "-ffile-prefix-map=$sysroot/=" -ffile-compilation-dir=.)
  flags=("${paths[@]}" --target=wasm32-wasip2 "--sysroot=$sysroot" -isystem "$sdk/compat/include"
    -matomics -mbulk-memory -ftls-model=local-exec
    -std=gnu17 -O2 -g -Wall -Wextra -Werror -D_GNU_SOURCE -D_WASI_EMULATED_SIGNAL -D_WASI_EMULATED_MMAN
    -D_WASI_EMULATED_GETPID -D_WASI_EMULATED_PROCESS_CLOCKS)
  symbols=$(all_symbols "$sysroot/lib/wasm32-wasip2/libc.a")
  ! grep -qx descriptor_table_dup <<<"$symbols" || flags+=(-DLIBC_KNOWS_DUPLICATES)
  grep -qx descriptor_table_get_ref <<<"$symbols" || flags+=(-DLIBC_COUNTS_REFERENCES)
  ! grep -qx file_close_streams <<<"$symbols" || flags+=(-DLIBC_CLOSES_STREAMS)
  for part in exit plain_exit main; do
    "$clang" "${flags[@]}" -c "$sdk/runtime/$part.c" -o "$runtime/$part.o"
  done
  if [ $exceptions = yes ]; then
    "$bin/clang++$suffix" "${paths[@]}" --target=wasm32-wasip2 "--sysroot=$sysroot" \
      -isystem "$sdk/compat/include" -matomics -mbulk-memory -ftls-model=local-exec \
      -O2 -g -Wall -Wextra -Werror -stdlib++-isystem "$cpp_include" \
      -fwasm-exceptions -mllvm -wasm-use-legacy-eh=false \
      -c "$sdk/runtime/main_cpp.cc" -o "$runtime/main_cpp.o"
  fi
  for part in cpp_exception storage; do
    "$clang" --target=wasm32-wasip2 -mexception-handling -c "$sdk/runtime/$part.S" \
      -o "$runtime/$part.o"
  done
  node "$link/component-type.mjs" "$sdk/runtime/exit.wit" runtime >"$work/component_type.s" ||
    fail "the component type of the runtime could not be made"
  "$clang" --target=wasm32-wasip2 -c "$work/component_type.s" -o "$runtime/component_type.o"
  # Small, since to open a file takes a dozen of its sources; most of the time goes to the host.
  compile_library "$runtime/libcompat.a" "$sdk/compat/src" "${flags[@]}" -Os
  # Its functions give way to those that a program defines itself, such as a clock for its tests, also
  # where the program uses others of the same source.
  node "$link/bind-symbols.mjs" weak "$runtime/libcompat.a" "$runtime/libcompat.a" ||
    fail "the runtime library could not be adapted"
  compile_library "$runtime/libthreads.a" "$sdk/compat/src/threads" "${flags[@]}" \
    -mgc -mreference-types -mllvm -wasm-enable-sjlj -mllvm -wasm-use-legacy-eh=false
  give_way "$runtime/libc" "$runtime"/{libcompat.a,exit.o}
  give_way "$runtime/libc-threads" "$runtime"/{libcompat.a,exit.o,libthreads.a}
  # The driver keeps there what the steps in $link have made.
  rm -rf "$toolchain/runtime" "$toolchain/components"
  mv "$runtime" "$toolchain/runtime"
  touch -r "$work/begun" "$stamp"
}

# Sets $jco. The demo and an installed package come without it, and get it only for this.
find_jco() {
  jco=$root/node_modules/.bin/jco
  [ -e "$jco" ] || jco=$toolchain/jco/node_modules/.bin/jco
  [ ! -e "$jco" ] || return 0
  say "installing jco, to try a program with this wasi-libc"
  quietly npm install --prefix "$work/jco" --ignore-scripts --no-audit --no-fund \
    "@bytecodealliance/jco@$jco_version" && mv "$work/jco" "$toolchain/jco"
}

# try_in_jco PROGRAM : the first line that a program prints, with a directory for its root.
try_in_jco() {
  # jco gives programs no files unless a module says which, and links itself beside that module.
  mkdir "$work/host"
  printf '%s\n' "import { _addPreopen } from '@bytecodealliance/preview2-shim/filesystem';" \
    "_addPreopen('/', import.meta.dirname);" >"$work/host/files.mjs"
  (node "$jco" run --jco-dir "$work/host" \
    --jco-import "$work/host/files.mjs" "$1" 2>&1 || true) | head -n 1
}

# Says when wasi-libc is newer than the tested ones, after trying with it what programs rely on.
try_newer_wasi_libc() {
  local stamp=$stamps/tried name=wasi-libc newest=$newest_wasi_libc version result news
  up_to_date "$stamp" "$stamps/runtime" "$stamps/driver" && return
  if [ -n "$wasi_sdk" ]; then
    name=wasi-sdk newest=$newest_wasi_sdk
    version=$(sed -nE '1s/^([0-9]+).*/\1/p' "$wasi_sdk/VERSION" 2>/dev/null) || version=
  else
    version=$(sed -nE 's/^wasi-libc: .*git([0-9]{8}).*/\1/p' "$toolchain/versions")
  fi
  if ((${version:-0} > newest)); then
    open_work
    "$toolchain/bin/backtab-cc" -O2 "$sdk/compat/probe.c" -o "$work/probe.wasm" ||
      fail "programs do not link with $name $version; the newest that was tested is $newest"
    news="$name $version is newer than the newest that was tested, $newest"
    # Without the stamp it is tried, and said, again the next time.
    if ! find_jco; then
      warn "$news, and could not be tried: $reason"
      return
    fi
    result=$(try_in_jco "$work/probe.wasm")
    if [ "$result" != works ]; then
      warn "$news: $result; set WASI_SDK_PATH to a wasi-sdk $newest_wasi_sdk"
      return
    fi
    warn "$news: a short trial went well"
  fi
  touch "$stamp"
}
