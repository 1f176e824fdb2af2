# shellcheck shell=bash
# The body of cargo's runner. builder/rust/tools.ts puts the variables before it.
# shellcheck disable=SC2154

eval "command=(${BACKTAB_RUST_RUNNER-})"
case ${command[0]-} in
  sim) exec "$tool" "${command[@]}" -- "$@" ;;
  run) exec "$tool" "${command[@]}" "$@" ;;
  *) exec "$on_machine" "$@" ;;
esac
