#!/usr/bin/env bash
# setup.sh [COMPONENT…]
#
# Makes ready what the project builds and runs with. Does nothing, quickly, when that is done.
#   toolchain  (default) the C++ toolchain for WebAssembly in .toolchain/, and the JavaScript packages
#              that it needs
#   demo       the same and Chromium, which is all that the demo needs
#   npm        all JavaScript packages of package-lock.json in node_modules/
#   browsers   Chromium and Firefox, which run programs and tests
#   tests      the other Debian packages that the tests use: GoogleTest, redis-cli and so on
#   nats       the NATS server, for tests and measurements of networks across machines
#   libcxx-tests  what libc++'s authors test threads with
#   llhttp     the parser of HTTP that raftd is built with
#   mbedtls    the library whose HMAC raftd is built with
#   etcd       Go and the source of etcd's Raft library, for the suite `raft` of `make bench`
#   etcd-server  etcd itself, for the suite `cluster`
#   gallery    the tools that the gallery is built with: Meson, Autotools, pkg-config and so on
#   postgres   PostgreSQL's server, for the gallery's tests
#   servers    nginx, memcached and wrk, for the suite `servers`
#   newcomer   what `make newcomer` needs
#
# Outside the checkout only apt-get install changes anything, beside the caches of npm and conda.
# Environment:
#   WASI_SDK_PATH      a wasi-sdk, 33 or newer, whose compiler to use in place of Debian's
#   BACKTAB_TOOLCHAIN  another directory in place of .toolchain
set -euo pipefail
sdk=$(dirname "$(readlink -f "$0")")
root=$(dirname "$sdk")
toolchain=$(readlink -m "${BACKTAB_TOOLCHAIN:-$root/.toolchain}")
stamps=$toolchain/stamps
wasi_sdk=${WASI_SDK_PATH-}
# The steps in JavaScript. An installed package has them in one piece with the packages they need.
link=$sdk/link
[ -e "$root/package-lock.json" ] || link=$root/build/cli/link
work=
for part in packages javascript sysroot runtime driver extras; do . "$sdk/setup/$part.sh"; done

say() { echo "backtab: $*" >&2; }
warn() { say "$@"; }
fail() {
  say "$@"
  exit 1
}

# Runs a command and hides what it prints. When it fails, $reason is the line that says why and the
# file that has the rest.
quietly() {
  local log
  log=$(mktemp "$toolchain/log.XXXXXX")
  if "$@" >"$log" 2>&1; then
    rm -f "$log"
    return
  fi
  reason=$(grep -E '^E: |[Ee]rror' "$log" | grep -m 1 -vE '^npm error (code|errno|syscall|path|command) ' ||
    tail -n 1 "$log")
  reason="$(sed -E 's/^(E:|backtab:|npm error) //' <<<"$reason") (see $toolchain/setup.log)"
  mv "$log" "$toolchain/setup.log"
  return 1
}

# A scratch directory inside the toolchain's, so that results can be moved into place at once.
open_work() {
  [ -n "$work" ] || work=$(mktemp -d "$toolchain/work.XXXXXX")
}

# Runs a command in the background, as a process group of its own so that all of it can be ended.
start() {
  set -m
  "$@" </dev/null &
  set +m
}

# Ends what runs in the background before the scratch directory goes.
clean_up() {
  local job
  for job in $(jobs -p); do kill -- "-$job" 2>/dev/null || true; done
  wait || true
  rm -rf "$toolchain"/log.* ${work:+"$work"}
}

# up_to_date STAMP SOURCE… : whether STAMP is newer than every source (files or directories).
up_to_date() {
  [ -e "$1" ] && [ -z "$(find "${@:2}" -newer "$1" -print -quit)" ]
}

case ${1-} in
  -h | --help) exec sed -n '1d; /^#/!q; s/^# \?//p' "$0" ;;
esac
components=" ${*:-toolchain} "
for component in $components; do
  case $component in
    toolchain | demo | npm | browsers | tests | nats | libcxx-tests | llhttp | mbedtls | etcd | etcd-server | gallery | postgres | servers | newcomer) ;;
    *)
      fail "setup knows no component '$component'; there are toolchain, demo, npm, browsers, tests, nats," \
        "libcxx-tests, llhttp, mbedtls, etcd, etcd-server, gallery, postgres, servers, newcomer"
      ;;
  esac
done
wants() {
  local component
  for component; do [[ $components != *" $component "* ]] || return 0; done
  return 1
}

mkdir -p "$stamps"
# Two set-ups at once would build the same thing twice.
if command -v flock >/dev/null; then
  exec 9>"$toolchain/lock"
  flock 9
fi
trap clean_up EXIT
trap 'exit 130' INT TERM

# What is downloaded comes at once: JavaScript packages, Node.js, Debian's packages, and sources from
# Debian.
npm_job='' node_job='' libraries_job=''
if wants npm; then
  start set_up_npm all
  npm_job=$!
elif wants toolchain demo; then
  start set_up_npm needed
  npm_job=$!
fi
# An installed package needs no other than its user's.
if [ -n "$npm_job" ] && [ -e "$root/package-lock.json" ] && [ ! -x "$node_link" ]; then
  start find_node
  node_job=$!
fi

if wants toolchain demo; then
  choose_compiler
  need g++=/usr/bin/g++ make=/usr/bin/make
  # A checkout is built by it, whichever the compiler.
  [ ! -e "$root/package-lock.json" ] || command -v cmake >/dev/null || need cmake=/usr/bin/cmake
  [ -n "$wasi_sdk" ] || need "clang-$llvm=/usr/bin/clang-$llvm" "lld-$llvm=/usr/bin/wasm-ld-$llvm" \
    "llvm-$llvm=/usr/bin/llvm-ar-$llvm" cmake=/usr/bin/cmake xz-utils=/usr/bin/xz \
    "libclang-rt-$llvm-dev-wasm32=/usr/lib/llvm-$llvm/lib/clang/$llvm/lib/wasi/libclang_rt.builtins-wasm32.a"
fi
if wants demo browsers; then need chromium=/usr/bin/chromium; fi
if wants browsers; then need firefox-esr=/usr/bin/firefox-esr; fi
if wants tests; then
  find_llvm
  need redis-tools=/usr/bin/redis-cli xvfb=/usr/bin/Xvfb iproute2=/usr/sbin/ip \
    clang-format-19=/usr/bin/clang-format-19 libgtest-dev=/usr/include/gtest/gtest.h \
    cmake=/usr/bin/cmake make=/usr/bin/make g++=/usr/bin/g++ tcl=/usr/bin/tclsh tzdata=/usr/share/zoneinfo/Europe/Berlin \
    curl=/usr/bin/curl autoconf=/usr/bin/autoconf autotools-dev=/usr/share/misc/config.sub \
    "clang-$llvm=/usr/bin/clang-$llvm" "clang-tidy-$llvm=/usr/bin/clang-tidy-$llvm" \
    shellcheck=/usr/bin/shellcheck liblmdb-dev=/usr/include/lmdb.h \
    chromium-headless-shell=/usr/lib/chromium/chromium-headless-shell \
    "libclang-rt-$llvm-dev=/usr/lib/llvm-$llvm/lib/clang/$llvm/include/fuzzer/FuzzedDataProvider.h"
fi
if wants etcd; then
  go=/usr/share/gocode/src/github.com
  need golang-go=/usr/bin/go golang-github-gogo-protobuf-dev=$go/gogo/protobuf/proto \
    golang-github-golang-protobuf-1-3-dev=$go/golang/protobuf/proto
fi
if wants tests gallery; then
  need bzip2=/bin/bzip2 openssl=/usr/bin/openssl meson=/usr/bin/meson ninja-build=/usr/bin/ninja \
    pkgconf=/usr/bin/pkg-config
fi
if wants gallery; then
  need tcl=/usr/bin/tclsh autoconf=/usr/bin/autoreconf automake=/usr/bin/automake \
    libtool=/usr/bin/libtoolize libzmq3-dev=/usr/include/zmq.h
fi
if wants postgres; then need_libraries_of "$(postgres_package)"; fi
if wants servers; then
  need wrk=/usr/bin/wrk
  need_libraries_of nginx memcached
fi
if wants newcomer; then need debootstrap=/usr/sbin/debootstrap; fi

if [ ${#missing[@]} -gt 0 ]; then read_package_lists; fi
if wants toolchain demo && ! sysroot_is_ready; then
  # They say which mirror to ask, and images of systems come without them.
  has_package_lists || read_package_lists
  open_work
  start download_libraries
  libraries_job=$!
fi
install_packages
if [ -n "${llvm-}" ] && [ ! -e "$toolchain/llvm/bin/clang" ]; then
  ln -sfn "/usr/lib/llvm-$llvm" "$toolchain/llvm"
fi

if wants toolchain demo; then
  build_driver
  [ -z "$libraries_job" ] || wait "$libraries_job"
  set_up_sysroot
fi
[ -z "$npm_job" ] || wait "$npm_job"
[ -z "$node_job" ] || wait "$node_job"
if [ -n "$npm_job" ] && [ -e "$root/package-lock.json" ] && [ ! -x "$node_link" ]; then
  find_node
  ln -sfr "$node" "$node_link"
fi
if wants toolchain demo; then
  set_up_runtime
  configure_driver
fi
if wants libcxx-tests; then set_up_libcxx_tests; fi
if wants llhttp; then set_up_llhttp; fi
if wants mbedtls; then set_up_mbedtls; fi
if wants etcd; then set_up_unpacked etcd golang-etcd-server-dev; fi
if wants etcd-server; then set_up_unpacked etcd-server etcd-server; fi
if wants nats; then set_up_unpacked nats nats-server; fi
if wants postgres; then set_up_unpacked postgresql "$(postgres_package)"; fi
if wants servers; then
  set_up_unpacked nginx nginx
  set_up_unpacked memcached memcached
fi
