#!/usr/bin/env bash
# fetch-debian-source.sh [--binary] PACKAGE[/RELEASE] DIRECTORY
#
# Unpacks the upstream source of a package of Debian 12 into DIRECTORY, without the packager's own
# changes: what the project's authors wrote is what has to compile, and it is the same on every system.
# A package that Debian 12 lacks is this system's. With --binary, the files that Debian 12's package would
# install. RELEASE names another release, as for apt-get. Does nothing when DIRECTORY is there already.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/debian.sh"

unpack_source() {
  local tarball
  debian_open_ported -sources || return
  # A package that is younger than that release. Without its list, nobody knows whether it is.
  if compgen -G "$debian_state/lists/*_Sources*" >/dev/null &&
    [ -z "$(apt-cache "${debian_apt[@]}" showsrc "$package" 2>/dev/null)" ]; then
    rm -rf "$debian_state"
    debian_open installed-sources || return
  fi
  tarball=$(debian_upstream_tarball "$package" "$part") &&
    tar -xf "$tarball" -C "$part/files" --strip-components=1
}

unpack_binary() {
  debian_open_ported && (cd "$part" && apt-get "${debian_apt[@]}" download "$package") &&
    dpkg-deb --extract "$part"/*.deb "$part/files"
}

form=source
if [ "${1-}" = --binary ]; then
  form=binary
  shift
fi
if [ $# -ne 2 ]; then
  echo "usage: fetch-debian-source.sh [--binary] PACKAGE[/RELEASE] DIRECTORY" >&2
  exit 2
fi
package=${1%/*} directory=$2
[[ $1 != */* ]] || debian_ported=${1#*/}
[ ! -d "$directory" ] || exit 0

# Whoever wants the same at the same time waits for it.
mkdir -p "$(dirname "$directory")"
exec 8>"$directory.lock"
flock 8
[ ! -d "$directory" ] || exit 0

part=$(mktemp -d "$directory.XXXXXX")
trap 'rm -rf "$part"' EXIT
mkdir "$part/files"
# In a shell of its own, which removes apt's state when it exits.
("unpack_$form") || {
  echo "backtab: the $form of Debian package $package could not be fetched; check that apt can reach its mirror (apt-get update), and try again" >&2
  exit 1
}
mv -T "$part/files" "$directory"
