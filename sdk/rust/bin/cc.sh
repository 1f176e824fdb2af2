# shellcheck shell=bash
# The body of the C and C++ compilers of build scripts. builder/rust/tools.ts puts $tool before it.
# shellcheck disable=SC2154

# The crate cc guesses a triple, and assumes that WebAssembly has no exceptions.
for word; do
  shift
  [[ $word == --target=* || $word == -fno-exceptions ]] || set -- "$@" "$word"
done
# jemalloc knows the alignment of malloc only for the processors that it lists.
[[ ${CARGO_PKG_NAME-} != *jemalloc-sys ]] || set -- -DLG_QUANTUM=4 "$@"
exec "$tool" "$@"
