# shellcheck shell=bash
# The body of what stands for cc, gcc, c++, g++ and ld under `backtab make`. names.sh puts $name, $compiler
# and $own before it. The first object file decides whether $compiler runs, or this machine's tool.
# shellcheck disable=SC2154

previous='' object='' output=a.out links=yes has_input=no
for word; do
  case $previous,$word in
    -o,*) output=$word ;;
    *,-o?*) output=${word:2} ;;
    *,-[cSEMr] | *,-MM | *,-shared | *,-fsyntax-only) links=no ;;
    *,[!-]*.*) has_input=yes ;;
  esac
  [[ -n $object || $word != *.o || $previous == -o || ! -f $word ]] || object=$word
  previous=$word
done

if ! head -c 4 <"${object:-/dev/null}" | cmp -s - <(printf '\0asm'); then
  PATH=${PATH//"$own:"/}
  [[ ${BACKTAB_NOTES_NATIVE-},$links,$has_input == 1,yes,yes && $output != *conftest* ]] || exec "$name" "$@"
  "$name" "$@" || exit
  [ ! -f "$output" ] || echo "backtab: note: $output is a native program for this machine, because the build" \
    "calls $name by name; unless it is a generator, make the Makefile use \$(CC) or \$(CXX)" >&2
  exit 0
fi

words=()
for word; do
  [[ $name != ld || $word != -* || $word == -[rs] || $word == -[loL]* ]] || word=-Wl,$word
  words+=("$word")
done
exec "$compiler" "${words[@]}"
