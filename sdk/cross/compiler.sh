# shellcheck shell=bash
# The body of the compilers that the build wrappers use. environment.sh puts $compiler, $prefix and $run
# before it. It searches the prefix that the build was configured with, and ignores the variables that
# add directories to this machine's own compiler.
#
# While a configure script runs, BACKTAB_PROBES says what it does with its test programs: "link" or "run".
# shellcheck disable=SC2154

unset CPATH C_INCLUDE_PATH CPLUS_INCLUDE_PATH LIBRARY_PATH
command=("$compiler" "$@" -isystem "$prefix/include" "-L$prefix/lib")
# Some probes of inline assembly crash clang, which would then spend minutes on a report.
[ -z "${BACKTAB_PROBES-}" ] || command+=(-fno-crash-diagnostics)
output=a.out links=yes
while [ $# -gt 0 ]; do
  case $1 in
    -o) output=${2-} ;;
    -o*) output=${1:2} ;;
    -c | -E | -S | -M | -MM | -r) links=no ;;
  esac
  shift
done

case $links,${BACKTAB_PROBES-} in
  # Autoconf declares every function as `char f()`. Only WebAssembly's linker warns of the wrong type.
  yes,link) exec "${command[@]}" --no-component -Wl,--no-fatal-warnings ;;
  yes,run) "${command[@]}" || exit ;;
  *) exec "${command[@]}" ;;
esac

# The program becomes a script that runs the rest of its own file with `backtab run`.
if [ -f "$output" ] && cmp -s -n 8 "$output" <(printf '\0asm\r\0\1\0'); then
  # shellcheck disable=SC2016
  printf '#!/usr/bin/env bash\nexec %s <(tail -n +3 "$0") "$@"\n' "$run" | cat - "$output" >"$output.$$"
  chmod +x "$output.$$"
  mv "$output.$$" "$output"
fi
