# shellcheck shell=bash
# The body of cargo's rustc and rustdoc. builder/rust/tools.ts puts the variables before it.
# shellcheck disable=SC2154

[[ " $* " == *" --target"[\ =]"$target "* ]] || exec "$tool" "$@"

options=(-Zunstable-options --sysroot "$sysroot" -Csymbol-mangling-version=v0)
if [[ $0 == *rustdoc ]]; then
  options+=(--test-builder "${0%/*}/rustc")
elif [[ -z $is_nightly && -z ${RUSTC_BOOTSTRAP-} ]]; then
  # Only the target is unstable. Build scripts that probe for nightly's features must not find them.
  options+=(-Zallow-features=)
fi

case ${CARGO_CRATE_NAME-} in
  libc | linux_raw_sys | rustix | nix) options+=("${linux_abi[@]}") ;;
esac
for word; do
  case ${CARGO_CRATE_NAME-},$word in
    # rustdoc can run tests only for a target that is given as a file.
    *,"$target" | *,"--target=$target") word=${word%"$target"}$sysroot/$target.json ;;
    libc,*src/lib.rs | backtrace,*src/lib.rs | linux_raw_sys,*src/lib.rs)
      # A project may have a crate of its own by such a name.
      if [[ -e ${word%/*}/unix/mod.rs || -e ${word%/*}/symbolize/gimli.rs ||
        $CARGO_CRATE_NAME == linux_raw_sys || ${CARGO_PKG_REPOSITORY-} == */rust-lang/libc ]]; then
        word=$("${adapt[@]}" "$CARGO_CRATE_NAME" "$word" "$@") || exit
      fi
      ;;
  esac
  options+=("$word")
done
RUSTC_BOOTSTRAP=1 exec "$tool" "${options[@]}"
