#!/usr/bin/env bash
# setup.sh [COMPONENT…]
#
# Makes ready what the project builds and runs with. Does nothing, quickly, when that is done.
#   toolchain  (default) the C++ toolchain for WebAssembly in .toolchain/, and the JavaScript packages
#              that it needs
#   demo       the same and a browser, which is all that the demo needs
#   npm        all JavaScript packages of package-lock.json in node_modules/
#   browsers   Chromium and Firefox
#
# Outside the checkout only apt-get install changes anything, beside the caches of npm and conda.
# Without root it uses the compilers and the browser that are in PATH.
# Environment:
#   BACKTAB_LLVM           the directory of an LLVM, 22 or newer, to use in place of Debian's
#   WASI_SDK_PATH          the same for a wasi-sdk, 33 or newer
#   BACKTAB_TOOLCHAIN      another directory in place of .toolchain
#   BACKTAB_DEBIAN_MIRROR  the URL of a Debian mirror, on a system whose apt has none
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
known=(toolchain demo npm browsers)
for part in packages llvm javascript sysroot runtime driver; do . "$sdk/setup/$part.sh"; done
# What only the project's tests and measurements need is in a checkout, and in no package.
development=$root/tools/setup/components.sh
[ ! -e "$development" ] || . "$development"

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
  -h | --help)
    for file in "$0" "$development"; do [ ! -e "$file" ] || sed -n '1d; /^#/!q; s/^# \?//p' "$file"; done
    exit
    ;;
esac
components=" ${*:-toolchain} "
for component in $components; do
  [[ " ${known[*]} " = *" $component "* ]] ||
    fail "setup knows no component '$component'; there are $(sed 's/ /, /g' <<<"${known[*]}")"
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
  [ -n "$(native_compiler)" ] || missing+=(g++)
  need_program make=make xz-utils=xz
  # A checkout is built by it, whichever the compiler.
  [ ! -e "$root/package-lock.json" ] || need_program cmake=cmake
  [ -n "$llvm_home" ] || need "clang-$llvm=/usr/bin/clang-$llvm" "lld-$llvm=/usr/bin/wasm-ld-$llvm" \
    "llvm-$llvm=/usr/bin/llvm-ar-$llvm" \
    "libclang-rt-$llvm-dev-wasm32=/usr/lib/llvm-$llvm/lib/clang/$llvm/lib/wasi/libclang_rt.builtins-wasm32.a"
fi
# One browser is enough to run programs, so a user who cannot install the other is not asked to.
if wants demo browsers && { can_install || ! has_browser; }; then
  need chromium=/usr/bin/chromium
  if wants browsers; then need firefox-esr=/usr/bin/firefox-esr; fi
fi
[ ! -e "$development" ] || need_development_packages

if [ ${#missing[@]} -gt 0 ]; then read_package_lists; fi
if wants toolchain demo && ! sysroot_is_ready; then
  # They say which mirror to ask, and images of systems come without them.
  has_package_lists || read_package_lists
  open_work
  start download_libraries
  libraries_job=$!
fi
install_packages
remember_llvm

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
[ ! -e "$development" ] || set_up_development_components
