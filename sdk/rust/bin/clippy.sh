# shellcheck shell=bash
# The body of cargo-clippy, and of the cargo that it calls. Clippy is a compiler of its own, which never
# calls $RUSTC. So rustc.sh has to take its place after the real cargo-clippy has named it.

here=${0%/*}
if [[ $0 == */cargo-clippy ]]; then
  PATH=${PATH//"$here:"/}
  if ! command -v cargo-clippy >/dev/null; then
    echo "backtab: clippy is not installed; run rustup component add clippy, or install your system's package" >&2
    exit 125
  fi
  CARGO=${here%/*}/cargo-for-clippy exec cargo-clippy "$@"
fi
unset CARGO
export BACKTAB_RUST_CLIPPY=$RUSTC_WORKSPACE_WRAPPER
RUSTC_WORKSPACE_WRAPPER=$here/clippy-driver exec cargo "$@"
