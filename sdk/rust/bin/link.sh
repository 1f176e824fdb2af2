# shellcheck shell=bash
# The body of rustc's linker. builder/rust/tools.ts puts the variables before it.
# shellcheck disable=SC2154

# rustc moves a long command line into a file, with one escaped word on each line.
words=("$@")
if [[ $# == 1 && $1 == @* ]]; then
  words=()
  # shellcheck disable=SC2162
  while IFS= read word; do words+=("$word"); done <"${1#@}"
fi

# The driver chooses the libraries and the exports. rustc says when to strip debug information.
options=(-g) previous=''
for word in "${words[@]}"; do
  [ "$previous" != -o ] || output=$word
  # Only WIT gives an export such a name.
  case $previous,$word in
    *,-Wl,--export[=,]*[#-]* | -Wl,--export,-Wl,*[#-]*) has_world=yes ;;
    *,*/libwit_bindgen*.rlib) has_bindings=yes ;;
  esac
  case $previous,$word in
    *,-nodefaultlibs | *,-lc | *,-lunwind | *,-Wl,--export* | -Wl,--export,* | *,-Wl,--no-demangle | *,-Wl,--no-entry) ;;
    *) options+=("$word") ;;
  esac
  previous=$word
done
if [[ $output == *.so ]]; then options+=(-shared); else options+=("${0%/*}/language.o"); fi
[[ ${BACKTAB_RUST_LINK-} != *-simulation ]] || options+=(-fsimulation)

# cargo links again when this variable changes, as it does with the kernel.
dependencies=${output%.wasm}.d
[ ! -f "$dependencies" ] || echo "# env-dep:BACKTAB_RUST_LINK=${BACKTAB_RUST_LINK-}" >>"$dependencies"
file=$(mktemp) || exit
trap 'rm -f "$file"' EXIT
printf '%s\n' "${options[@]}" "${0%/*}/backtrace.o" "-L$prefix/lib" | sed 's/["\\]/\\&/g; s/.*/"&"/' >"$file"
"$tool" "@$file" || exit
if [[ -n ${has_world-} ]] ||
  { [[ $output == *.so ]] && { [[ -n ${has_bindings-} ]] || grep -qaF component-type "$output"; }; }; then
  echo "backtab: this crate exports a WIT world, which backtab cargo leaves out;" \
    "build it with plain cargo for the target wasm32-wasip2, and give the result to spawn" >&2
fi
