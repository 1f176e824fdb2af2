#!/usr/bin/env bash
# setup.sh [COMPONENT…]
#
# Installs what the project builds and runs with, and skips what is already installed.
#   toolchain     (default) the C and C++ toolchain in .toolchain/, and the npm packages that it needs
#   demo          the same and a browser, but without the sanitizers' libraries
#   sanitizers    those libraries, which the first link with -fsanitize also adds
#   npm           all packages of package-lock.json
#   browsers      Chromium and Firefox
#
# For working on backtab itself:
#   cmake         checks that there is CMake 4.4, which `toolchain` does, too
#   tests         the Debian packages that the tests use: GoogleTest, redis-cli and so on
#   build-systems  the newest CMake and Ninja, Conan and vcpkg from conda-forge; Debian's CMake and clangd
#   gallery       the tools that ports are built with: Meson, Autotools, pkg-config and so on
#   census        the tools and native libraries that the packages of `make census` need
#   llhttp, mbedtls   the libraries that raftd is built with
#   nats, postgres, etcd-server   these servers, unpacked in .toolchain/; `servers` is nginx and memcached
#   python        Django, pytest and their database drivers, for examples/databases
#   etcd          Go and the source of etcd's Raft library, for `make bench SUITE=raft`
#   emscripten    Emscripten from Debian sid, for `make bench SUITE=compute`
#   libcxx-tests  libc++'s own tests of threads
#   webkit        WPE WebKit from Debian sid, with all its libraries
#   rust, go      these compilers, in .toolchain/rust/bin and .toolchain/go/bin; Rust with tokio and axum
#   rust-bare     the same Rust without crates and tools
#   rust-conda    an older Rust from conda-forge
#   rust-oldest   the oldest Rust that backtab cargo supports, and Node.js, from conda-forge
#   go-oldest     the oldest Go that backtab go supports, from conda-forge
#   badger        a database in Go, for the tests
#   go-stores     further stores in Go, for `make sim-proof`
#   c-stores      what native stores in C and C++ need, for `make sim-proof`
#   go-libraries  common libraries of Go, for the tests
#   gopls         the language server of Go, for the tests
#   node-20, node-24, node-26  these versions of Node.js, for `make release`
#   wine, qemu    these with Node.js for Windows and for arm64, for `make release`
#   fixtures      pytest-xdist and PostgreSQL's clients, for the tests of backtab with
#   migration-tools  those of Debian, with which a test compares the option init
#   actionlint    the checker of the hosted CI workflow
#   gdb, etcd-3.5  for the native checks of `make sim-proof`
#   strace        shows a test which files the browsers flush, and injects faults into native programs
#   grpc          gRPC's native generators and a client
#   uv            the installer of Python libraries that the docs use
#   conda, newcomer   what `make minimal` needs, and debootstrap for `make newcomer` and `make release`
#
# Outside the checkout only apt-get install changes anything, beside the caches of npm and conda.
# Without root it uses the compilers and the browser that are in PATH.
# Environment:
#   BACKTAB_LLVM           the directory of an LLVM, 22 or newer, to use in place of Debian's
#   WASI_SDK_PATH          the same for a wasi-sdk, 33 or newer
#   BACKTAB_TOOLCHAIN      another directory in place of .toolchain
#   BACKTAB_DEBIAN_MIRROR  the URL of a Debian mirror, on a system whose apt has none
#   BACKTAB_DEBIAN_SNAPSHOT  the same for Debian's snapshot archive, which has the files that mirrors drop

# Set-up is written in TypeScript. This script only gets a Node.js that can run it.
set -euo pipefail
case ${1-} in -h | --help) exec sed -n '1d; /^#/!q; s/^# \{0,1\}//p' "$0" ;; esac
root=$(CDPATH='' cd -P -- "$(dirname -- "$0")/.." && pwd)
# An installed package has set-up bundled for older versions of Node.js.
[ -e "$root/package-lock.json" ] || exec node "$root/backtab" setup "$@"
version=26.10.0

say() { echo "backtab: $*" >&2; }

# unsupported WHERE
unsupported() {
  say "a checkout is unsupported $1; use Debian, also in a container, or install backtab's npm packages" \
    "as docs/guide/install.md describes"
  exit 1
}

# Up to this check, the script has to work with the tools and the Bash 3.2 of macOS.
[[ $OSTYPE == linux* && $(uname -s) == Linux ]] || unsupported "outside Linux"
# portability-ignore-rest: the rest runs only in a checkout on Linux.
toolchain=$(readlink -m "${BACKTAB_TOOLCHAIN:-$root/.toolchain}" 2>/dev/null) ||
  unsupported "without GNU's coreutils"
# Without apt, the toolchain's sources come from a mirror that the user names, or are here already.
store=${BACKTAB_STORE:-${XDG_CACHE_HOME:-${HOME-}/.cache}/backtab/store}
if [[ " ${*:-toolchain} " =~ \ (toolchain|demo)\  && -z ${BACKTAB_DEBIAN_MIRROR-} ]] &&
  [[ ! -d $store/sysroots && ! -e $toolchain/driver.conf ]] && ! command -v apt-get >/dev/null; then
  unsupported "without apt-get"
fi

# install_with INSTALLER SOURCE ARGUMENT…
install_with() {
  say "installing Node.js $version from $2"
  rm -rf "$toolchain/node"
  "$1" "${@:3}" --prefix "$toolchain/node" >"$toolchain/setup.log" 2>&1 && return
  say "$1 could not install Node.js: $(tail -n 1 "$toolchain/setup.log") (see $toolchain/setup.log)"
  return 1
}

# conda-forge comes first, since npm has only packages that others than the authors of Node.js have made.
download_node() {
  local installer package
  installer=$(command -v micromamba mamba conda | head -n 1) || true
  [ -n "$installer" ] && install_with "${installer##*/}" 'conda-forge (50 MB)' \
    create --yes --override-channels --channel conda-forge "nodejs=$version" && return
  package=node-linux-$(node -p process.arch)
  install_with npm 'npm (60 MB)' install --ignore-scripts --no-audit --no-fund "$package@$version"
  ln -s "node_modules/$package/bin" "$toolchain/node/bin"
  # That build needs a library that a minimal system lacks.
  [[ $("$toolchain/node/bin/node" --version 2>&1) == *libatomic.so* ]] || return 0
  say 'installing the Debian package libatomic1'
  {
    apt-get -qq update || true
    apt-get -qq -y -o DPkg::Lock::Timeout=600 install libatomic1
  } >"$toolchain/setup.log" 2>&1 && return
  say "Node.js $version needs libatomic.so.1; as root run: apt-get install libatomic1"
  return 1
}

node=$root/node_modules/.bin/node
if [ ! -x "$node" ]; then
  found=$(node --version 2>/dev/null) || true
  if ! [[ $found =~ ^v([0-9]+) ]] || ((BASH_REMATCH[1] < 20)) || ! command -v npm >/dev/null; then
    say "Node.js 26 with npm is missing${found:+ (node is $found)}; install it and try again"
    exit 1
  fi
  # What is found in PATH may only start the real one. An older one serves to download this version.
  node=$(node -p 'parseInt(process.versions.node) >= 26 && process.features.typescript ? process.execPath : ""')
fi
if [ -z "$node" ]; then
  node=$toolchain/node/bin/node
  mkdir -p "$toolchain/stamps"
  (
    flock 9
    # An installer that was interrupted may have left the program without its libraries.
    [ ! -x "$node" ] || [ "$(cat "$toolchain/stamps/node" 2>/dev/null)" != $version ] || exit 0
    rm -f "$toolchain/stamps/node"
    download_node
    echo $version >"$toolchain/stamps/node"
  ) 9>"$toolchain/lock"
fi
# Without the cache, stripping the types would be most of a set-up that has nothing to do.
NODE_COMPILE_CACHE=$toolchain/compile-cache exec "$node" "$root/builder/setup/main.ts" "$toolchain" "$@"
