# shellcheck shell=bash
# The body of the compilers that the build wrappers use. environment.sh puts $compiler, $prefix, $cross
# and remedies.sh before it. It searches the prefix that the build was configured with, ignores the variables that add
# directories to this machine's own compiler, and accepts the code that gcc 12 only warns of.
#
# While a configure script runs, BACKTAB_PROBES says what becomes of its test programs: "native" if the
# build can run programs, and otherwise "link" or "run".
# shellcheck disable=SC2034,SC2154

unset CPATH C_INCLUDE_PATH CPLUS_INCLUDE_PATH LIBRARY_PATH
output=a.out links=yes strict=no reads_input=no preprocesses=no previous=''
for word; do
  case $previous,$word in
    -o,*) output=$word ;;
    *,-o?*) output=${word:2} ;;
    *,-E) links=no preprocesses=yes ;;
    *,-c | *,-S | *,-M | *,-MM | *,-r) links=no ;;
    *,-Werror | *,-pedantic-errors) strict=yes ;;
    *,-Wno-error) strict=no ;;
    *,- | *,/dev/stdin | *,/dev/fd/* | *,/proc/self/fd/*) reads_input=yes ;;
  esac
  previous=$word
done

# gcc has nothing against C in the style of K&R.
command=("$compiler" -Wno-deprecated-non-prototype -fmismatched-calls)
# A later -Werror would not undo these options, and checks rely on it.
if [ $strict = no ]; then
  command+=(-Wno-error={implicit-function-declaration,implicit-int,int-conversion}
    -Wno-error={incompatible-pointer-types,incompatible-function-pointer-types,return-mismatch}
    -Wno-error={atomic-access,c++11-narrowing,register,reserved-user-defined-literal}
    -Wno-error=missing-template-arg-list-after-template-kw)
fi
command+=("$@" -isystem "$prefix/include" "-L$prefix/lib")
# Some probes of inline assembly crash clang, which would then spend minutes on a report.
[ -z "${BACKTAB_PROBES-}" ] || command+=(-fno-crash-diagnostics)
# Autoconf declares every function as `char f()`. Only WebAssembly's linker warns of the wrong type.
case $links,${BACKTAB_PROBES-} in
  yes,native) command+=('-Wl,--no-fatal-warnings') ;;
  yes,link) command+=('-Wl,--no-fatal-warnings' --no-component) ;;
esac

[[ ! -t 2 || ${TERM-} == dumb || -n ${NO_COLOR-} ]] || command=("$compiler" -fcolor-diagnostics "${command[@]:1}")
attempt() { printed=$("${command[@]}" 2>&1 >&19 19>&-); }

# Each attempt of these prints its result, and only the last one counts.
held=''
if [[ $output == - || $preprocesses,$strict == yes,yes ]]; then
  held=$(mktemp) || exit
  trap 'rm -f "$held"' EXIT
fi
count=0
while [ "$count" != ${#command[@]} ]; do
  count=${#command[@]}
  if [ -n "$held" ]; then attempt 19>"$held"; else attempt 19>&1; fi
  status=$?
  [ "$status" != 0 ] || break
  # shellcheck disable=SC2001
  messages=$(LC_ALL=C sed $'s/\033\\[[0-9;]*m//g' <<<"$printed")
  apply_remedies
done
[ -z "$held" ] || cat "$held"
[ -z "$printed" ] || printf '%s\n' "$printed" >&2
if [ "$status" != 0 ]; then
  advise >&2
  exit "$status"
fi

# is_taken_by_build PATH : whether a step of CMake's build creates or uses a directory or link there, or has
# it as its output. That is possible only because CMake adds .wasm to a program's name.
is_taken_by_build() {
  local top=$PWD files=() directory line name=${1##*/} parent here=' ./'
  local creates='[^[:alnum:]]((mkdir|make_directory|copy_directory|symlink|ln)( [^&;|]*)?|-o|--out)[ =]"?'
  until [[ -z $top || -e $top/CMakeFiles/TargetDirectories.txt ]]; do top=${top%/*}; done
  [ -n "$top" ] || return 1
  while IFS= read -r directory; do files+=("$directory/build.make"); done <"$top/CMakeFiles/TargetDirectories.txt"
  parent=$(cd "$(dirname "$1")" && pwd)/
  while IFS= read -r line; do
    [[ $top/$line != "$parent$name:"* ]] || return 0
    [[ $line == $'\t'* || $line =~ ^\ +(COMMAND|POST_BUILD|PRE_LINK)\ = ]] || continue
    [[ $line != *"$parent$name/"* ]] || return 0
    line=${line//"$parent"/}
    line=${line//"$here"/ }
    [[ ! "$line " =~ $creates"$name"[\ \"/] ]] || return 0
  done < <(grep -hsF -e "$name" "$top"/build*.ninja "$top"/CMakeFiles/impl-*.ninja ${files[@]+"${files[@]}"})
  return 1
}

# A project's scripts do not know that suffix. A link would be destroyed, with the program, by a project that
# copies it to the plain name itself.
if [[ $links == yes && $output =~ \.wasm(-[0-9.]+)?$ && -f $output && -z ${BACKTAB_WORK-} && " $* " == *CMakeFiles/*.dir/* ]] &&
  ! is_check && ! is_taken_by_build "${output%.wasm*}"; then
  if [ ! -e "${output%.wasm*}" ] || head -c 4 "${output%.wasm*}" 2>/dev/null | cmp -s - <(printf '\0asm'); then
    [ "$output" -ef "${output%.wasm*}" ] || cp -f "$output" "${output%.wasm*}"
  fi
fi

# The program becomes a script that runs the rest of its own file with `backtab run`.
if [[ $links,${BACKTAB_PROBES-} == yes,run && -f $output ]] &&
  head -c 8 <"$output" | cmp -s - <(printf '\0asm\r\0\1\0'); then
  # shellcheck disable=SC2016
  printf '#!/usr/bin/env bash\nexec %s <(tail -n +3 "$0") "$@"\n' "$cross/bin/run" |
    cat - "$output" >"$output.$$"
  chmod +x "$output.$$"
  mv "$output.$$" "$output"
fi
