#!/usr/bin/env bash
# newcomer.sh [RELEASE]
#
# Does what somebody does who has just heard of backtab: installs Debian (bookworm, trixie or another
# RELEASE) with what the README asks for in a directory, clones the last commit there and runs the demo
# without a display. Takes root, 6 GB of disk and a quarter of an hour, and leaves nothing behind.
# With TEST=1 it runs the tests there, too.
#
# With WORKFLOW=JOB it runs a job of the hosted workflows instead, on the Debian 12 of its container and in
# a clone like the service's. 1 stands for the job `test`, and the job `part` takes PART=NAME.
# STORE=DIRECTORY is mounted as the cache that the job restores, and is written to.
#
# Mounts and processes live in namespaces of their own, so they end with the script whatever ends it.
set -euo pipefail
release=${1:-trixie}
packages=ca-certificates,git,make
[ -z "${WORKFLOW-}" ] || release=bookworm packages=
root=$(dirname "$(dirname "$(readlink -f "$0")")")

fail() {
  echo "newcomer: $*" >&2
  exit 1
}

if [ -z "${BACKTAB_NEWCOMER-}" ]; then
  [ "$(id -u)" = 0 ] || fail "only root can install a system in a directory; run it as root"
  command -v micromamba >/dev/null || fail "micromamba is missing; install it and try again"
  [ -d "${STORE:-/}" ] || fail "STORE is $STORE, which is not a directory"
  "$root/sdk/setup.sh" newcomer ${WORKFLOW:+npm}
  directory=$(mktemp -d /var/tmp/backtab-newcomer.XXXXXX)
  trap 'rm -rf --one-file-system "$directory"' EXIT
  BACKTAB_NEWCOMER=$directory unshare --mount --pid --fork --kill-child "$0" "$release" &
  namespaces=$!
  # The first process in there takes all others with it.
  trap 'pkill -KILL -P $namespaces; wait $namespaces || true; exit 130' INT TERM HUP
  wait $namespaces
  exit
fi
directory=$BACKTAB_NEWCOMER
# apt and some tests run as other users.
chmod 755 "$directory"
"$root/tools/debian-root.sh" "$directory" "$release" "$packages"

# Only a mount can become the root.
mount --bind "$directory" "$directory"
mount -t proc proc "$directory/proc"
mount --rbind /dev "$directory/dev"
mount --rbind /sys "$directory/sys"

# People's directories have spaces in their names.
checkout='/srv/my projects/backtab'
# Inside the new system.
home=/root
authorities=/etc/ssl/machine.crt
# Not by chroot, in which the tests could make no namespaces.
# shellcheck disable=SC2016 # sh expands it.
enter=(
  unshare --mount sh -ec 'cd "$0"; pivot_root . mnt; exec "$@"' "$directory"
  /usr/bin/env -i "HOME=$home" PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "SSL_CERT_FILE=$authorities"
  "NODE_EXTRA_CA_CERTS=$authorities" "npm_config_registry=$(npm config get registry)"
)
as_newcomer() { "${enter[@]}" env "--chdir=$checkout" LANG=C.UTF-8 BACKTAB_DEBIAN_SNAPSHOT=no "$@"; }
cp "$(command -v micromamba)" "$directory/usr/local/bin/"
TIMEFORMAT='newcomer: that took %R s and %U + %S s of processor time'

if [ -n "${WORKFLOW-}" ]; then
  # The container's image has no package lists. The rest stands in for the job's actions.
  find "$directory/var/lib/apt/lists" -type f -delete
  # This package has the official binary. conda-forge's build would bring its own libraries.
  node=node-linux-$(node -p process.arch)@$(sed -n 's/^version=//p' "$root/sdk/setup.sh")
  npm install --global --prefix "$directory/usr/local" --ignore-scripts --no-audit --no-fund \
    "$node" npm@11.6.2 >"$directory/install.log" 2>&1 ||
    fail "npm could not install Node.js: $(tail -n 1 "$directory/install.log")"
  [ -z "${STORE-}" ] || mount --bind --mkdir "$STORE" "$directory$home/.cache/backtab/store"
  # The workspace has the same path inside and outside. As in the container, it is a mount of its own.
  work=$directory/work
  mkdir "$work"
  mount --bind --mkdir "$work" "$directory$work"
  time "$root/node_modules/.bin/node" "$root/tests/hosted/main.ts" --part "${PART-}" "${WORKFLOW/#1/test}" \
    "$work" -- "${enter[@]}" "BACKTAB_STORE_GB=${BACKTAB_STORE_GB-}"
  exit
fi

echo "newcomer: installing Node.js 26"
micromamba create --yes --quiet --prefix "$directory/opt/node" --override-channels \
  --channel conda-forge nodejs=26 >"$directory/install.log" 2>&1 ||
  fail "micromamba could not install Node.js 26: $(tail -n 1 "$directory/install.log")"
ln -s ../../../opt/node/bin/{node,npm,npx} "$directory/usr/local/bin/"

git clone --quiet "file://$root" "$directory$checkout"
as_newcomer tools/native-tools.sh
echo "newcomer: running make demo at $(git -C "$root" log -1 --format=%h)"
time as_newcomer make demo HEADLESS=1
echo "newcomer: building the programs of the demo's other pages"
as_newcomer make site
if [ -n "${TEST-}" ]; then
  echo "newcomer: running make test"
  time as_newcomer make test
fi
