#!/usr/bin/env bash
# newcomer.sh [RELEASE]
#
# Does what somebody does who has just heard of backtab: installs Debian (bookworm, trixie or another
# RELEASE) with git, make and Node.js in a directory, clones the last commit there and runs the demo
# without a display. Takes root, 6 GB of disk and a quarter of an hour, and leaves nothing behind.
# With TEST=1 it runs the tests there, too.
#
# Mounts and processes live in namespaces of their own, so they end with the script whatever ends it.
set -euo pipefail
release=${1:-trixie}
root=$(dirname "$(dirname "$(readlink -f "$0")")")

fail() {
  echo "newcomer: $*" >&2
  exit 1
}

if [ -z "${BACKTAB_NEWCOMER-}" ]; then
  [ "$(id -u)" = 0 ] || fail "only root can install a system in a directory; run it as root"
  "$root/sdk/setup.sh" newcomer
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

# The mirrors are those of this system's apt.
mirror_of() {
  apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' "Label: $1" |
    sort -u | head -n 1
}
mirror=$(mirror_of Debian)
[ -n "$mirror" ] || fail "apt has no package lists; run apt-get update"
security=$(mirror_of Debian-Security)

echo "newcomer: installing Debian $release (150 MB)"
# Nobody needs this system after a power loss, and waiting for the disk takes half of the time.
mkdir -p "$directory/etc/dpkg/dpkg.cfg.d"
echo force-unsafe-io >"$directory/etc/dpkg/dpkg.cfg.d/unsafe-io"
if ! debootstrap --variant=minbase --include=ca-certificates,git,make "$release" "$directory" \
  "$mirror" >"$directory/install.log" 2>&1; then
  fail "debootstrap could not install $release: $(tail -n 1 "$directory/install.log")"
fi
{
  echo "deb $mirror $release main"
  [ "$release" = sid ] || echo "deb $mirror $release-updates main"
  [ "$release" = sid ] || [ -z "$security" ] || echo "deb $security $release-security main"
} >"$directory/etc/apt/sources.list"

# Only a mount can become the root.
mount --bind "$directory" "$directory"
mount -t proc proc "$directory/proc"
mount --rbind /dev "$directory/dev"
mount --rbind /sys "$directory/sys"
# The network is this machine's: its resolver, its proxy, the authorities that it trusts, and how old
# the lists of its mirror may be.
cp -L /etc/resolv.conf /etc/hosts "$directory/etc/"
cp -L /etc/ssl/certs/ca-certificates.crt "$directory/etc/ssl/certs/"
apt-config dump | grep -iE '^Acquire::.*(proxy|valid)' >"$directory/etc/apt/apt.conf.d/90machine" || true

# The oldest Node.js that the project supports, or else Debian's, which is too old in Debian 12.
if command -v micromamba >/dev/null; then
  echo "newcomer: installing Node.js 20"
  micromamba create --yes --quiet --prefix "$directory/opt/node" --override-channels \
    --channel conda-forge nodejs=20 >"$directory/install.log" 2>&1 ||
    fail "micromamba could not install Node.js 20: $(tail -n 1 "$directory/install.log")"
  ln -s ../../../opt/node/bin/{node,npm,npx} "$directory/usr/local/bin/"
else
  echo "newcomer: installing Debian's Node.js"
  chroot "$directory" sh -c 'apt-get update && apt-get install -y --no-install-recommends nodejs npm' \
    >"$directory/install.log" 2>&1 ||
    fail "apt-get could not install Node.js: $(tail -n 1 "$directory/install.log")"
fi

# People's directories have spaces in their names.
checkout='/srv/my projects/backtab'
git clone --quiet "file://$root" "$directory$checkout"
# Not by chroot, in which the tests could make no namespaces.
as_newcomer() {
  unshare --mount sh -ec 'cd "$0"; pivot_root . mnt; exec "$@"' "$directory" \
    /usr/bin/env -i "--chdir=$checkout" HOME=/root LANG=C.UTF-8 \
    PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt \
    NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt "npm_config_registry=$(npm config get registry)" "$@"
}
echo "newcomer: running make demo at $(git -C "$root" log -1 --format=%h)"
TIMEFORMAT='newcomer: that took %R s and %U + %S s of processor time'
time as_newcomer make demo HEADLESS=1
echo "newcomer: building the programs of the demo's other pages"
as_newcomer make site
if [ -n "${TEST-}" ]; then
  echo "newcomer: running make test"
  # What tests look for beside the checkout.
  [ ! -d "$root/../shared" ] || cp -R "$root/../shared" "$directory$checkout/.."
  time as_newcomer make test
fi
