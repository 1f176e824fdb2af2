# shellcheck shell=bash
# The body of cargo's runner, whose own setting cannot have a space within a word.

eval "exec $BACKTAB_RUST_RUNNER" '"$@"'
