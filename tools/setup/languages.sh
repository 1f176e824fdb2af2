# shellcheck shell=bash disable=SC2154
# The compilers of Rust and Go, for the long tests. Sourced by components.sh.

readonly go_version=1.26

# download_closure PATTERN PACKAGE… : unpacks into the current directory those of the packages and
# their dependencies whose names match.
download_closure() {
  local names file
  mapfile -t names < <(apt-get "${debian_apt[@]}" --no-install-recommends --print-uris install "${@:2}" |
    awk '{ sub(/_.*/, "", $2); print $2 }' | grep -E "$1")
  apt-get "${debian_apt[@]}" download "${names[@]}" || return
  for file in *.deb; do dpkg-deb --extract "$file" . && rm "$file" || return; done
}

# Only Debian's unstable release has a Rust and crates that are new enough for tokio on WASI.
download_rust() (
  # shellcheck source=/dev/null
  . "$sdk/debian.sh"
  mkdir "$work/rust" && cd "$work/rust" && debian_open sid &&
    apt-get "${debian_apt[@]}" download rust-llvm &&
    download_closure '^(rustc|cargo|zlib1g|lib)' rustc cargo libstd-rust-dev-wasm32 &&
    download_closure '^librust-' librust-{axum,tokio,socket2}-dev || return
  # Debian takes tokio back to a socket2 that has no networking on WASI.
  for undone in usr/share/cargo/registry/tokio-1*/debian/patches/socket2-0.5.patch; do
    [ ! -e "$undone" ] || patch --reverse --strip=1 --directory="${undone%/debian/*}" <"$undone" || return
  done
)

# rust_wrapper FILE PROGRAM : writes a script that runs a program with the libraries of its release.
rust_wrapper() {
  local libraries
  libraries=$toolchain/rust/usr/lib/$(uname -m)-linux-gnu
  cat >"$1" <<EOT
#!/bin/sh
export PATH="$toolchain/rust/bin:/usr/lib/llvm-$llvm/bin:\$PATH" CARGO_HOME="$toolchain/rust/home"
exec "$libraries"/ld-linux*.so.? --library-path "$libraries" "$toolchain/rust/$2" "\$@"
EOT
  chmod +x "$1"
}

# Gets $toolchain/rust/bin/cargo, with the target wasm32-wasip2, which takes its crates from Debian.
set_up_rust() {
  [ ! -e "$toolchain/rust" ] || return 0
  local program linker
  say "downloading Rust and some crates (280 MB)"
  open_work
  has_package_lists || read_package_lists
  quietly download_rust || fail "Rust could not be downloaded from Debian, try again later: $reason"
  mkdir "$work/rust"/{bin,home}
  for program in cargo rustc rustdoc; do rust_wrapper "$work/rust/bin/$program" "usr/bin/$program"; done
  linker=$(cd "$work/rust" && echo usr/lib/rustlib/*/bin/wasm-component-ld)
  mv "$work/rust/$linker"{,.real}
  rust_wrapper "$work/rust/$linker" "$linker.real"
  cat >"$work/rust/home/config.toml" <<EOT
[source.crates-io]
replace-with = "debian"

[source.debian]
directory = "$toolchain/rust/usr/share/cargo/registry"
EOT
  mv "$work/rust" "$toolchain/rust"
}

# Gets $toolchain/go/bin/go from conda-forge, if one of its installers is there.
set_up_go() {
  [ ! -e "$stamps/go" ] || return 0
  local installer
  for installer in micromamba mamba conda; do
    command -v $installer >/dev/null || continue
    say "installing Go $go_version from conda-forge (60 MB)"
    rm -rf "$toolchain/go"
    quietly $installer create --yes --prefix "$toolchain/go" --override-channels \
      --channel conda-forge "go-nocgo=$go_version" || fail "$installer could not install Go: $reason"
    touch "$stamps/go"
    return
  done
  command -v go >/dev/null || fail "neither Go nor micromamba is installed; install one of them and try again"
}
