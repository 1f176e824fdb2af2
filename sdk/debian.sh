# Fetching from Debian without touching the system's own apt state. To be sourced.
#
# Everything happens in a private apt state directory, and the mirror is the one that the system's
# apt is already configured for, so no host is named here and proxies keep working. On Ubuntu,
# BACKTAB_DEBIAN_MIRROR names it.

# The release whose programs the gallery ports and the tests compare with, on whichever they run.
debian_ported=bookworm

# debian_open SUITE... : prepares $debian_state (removed again when the shell exits) and reads the
# package lists. SUITE is a release such as `sid` for its packages, or `installed` for those of the
# releases that the system uses; with `-sources` behind it for their sources.
debian_open() {
  local keyring=/usr/share/keyrings/debian-archive-keyring.gpg suite mirror type status=0
  if ! command -v apt-get >/dev/null; then
    echo "backtab: downloading sources needs apt-get, which Debian and Ubuntu have" >&2
    return 1
  fi
  debian_state=$(mktemp -d) || return
  trap 'rm -rf "$debian_state"' EXIT
  mkdir -p "$debian_state"/{lists/partial,cache/archives/partial,parts}
  if [ ! -e $keyring ]; then
    # Ubuntu has Debian's keys as a package, for which its own keys vouch.
    if ! (cd "$debian_state" && apt-get -qq download debian-archive-keyring &&
      dpkg-deb --extract debian-archive-keyring_*.deb keys); then
      echo "backtab: Debian's archive keys are missing; install the package debian-archive-keyring" >&2
      return 1
    fi
    keyring=$debian_state/keys$keyring
  fi
  debian_apt=(
    -o "Dir::Etc::sourcelist=$debian_state/sources.list"
    -o "Dir::Etc::sourceparts=$debian_state/parts"
    -o "Dir::State::lists=$debian_state/lists"
    # What is installed here may be newer than what is asked for.
    -o Dir::State::status=/dev/null
    -o "Dir::Cache=$debian_state/cache"
    -o "APT::Sandbox::User=$(id -un)"
    -o Acquire::Retries=3
    -o Acquire::Languages=none
    -qq
  )
  mirror=${BACKTAB_DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' \
    'Origin: Debian' 'Label: Debian' | sort -u | head -n 1)}
  if [ -z "$mirror" ]; then
    echo "backtab: apt has no package lists of Debian; run apt-get update as root, or set" \
      "BACKTAB_DEBIAN_MIRROR to the URL of a Debian mirror" >&2
    return 1
  fi
  debian_mirror=$mirror
  for suite; do
    type=deb
    [[ $suite != *-sources ]] || type=deb-src
    suite=${suite%-sources}
    if [ "$suite" = installed ]; then
      apt-get indextargets --format "$type [signed-by=$keyring] \$(REPO_URI) \$(CODENAME) \$(COMPONENT)" \
        'Created-By: Packages' 'Origin: Debian' | sort -u
    else
      echo "$type [signed-by=$keyring] $mirror $suite main"
    fi
  done >"$debian_state/sources.list"
  LC_ALL=C apt-get "${debian_apt[@]}" update 2>"$debian_state/errors" || status=$?
  # Of a mirror that does not answer, apt only warns.
  cat "$debian_state/errors" >&2
  return $status
}

# debian_open_ported [-sources] : opens $debian_ported or, once the mirror no longer has that, what the
# system uses. Any other failure may pass, and must not leave other versions behind.
debian_open_ported() {
  debian_open "$debian_ported${1-}" && return
  [ -n "${debian_state-}" ] && grep -qs 'does not have a Release file' "$debian_state/errors" || return 1
  echo "backtab: the mirror no longer has Debian $debian_ported; taking this system's version, which is not tested" >&2
  rm -rf "$debian_state"
  debian_open "installed${1-}"
}

# debian_pool_file PATH HASH : fetches a file below the mirror's pool/ into the current directory.
debian_pool_file() {
  PATH=$PATH:/usr/lib/apt apt-helper "${debian_apt[@]}" download-file "${debian_mirror%/}/pool/$1" "${1##*/}" "$2"
}

# debian_upstream_tarball SOURCE DIRECTORY : fetches only the upstream tarball of a source package
# and prints its path. Mirrors lack some of the newest versions, those of security updates.
debian_upstream_tarball() {
  local version uri file size hash
  for version in $(apt-cache "${debian_apt[@]}" showsrc "$1" | sed -n 's/^Version: //p' | sort -rV); do
    read -r uri file size hash < <(apt-get "${debian_apt[@]}" --print-uris source --download-only \
      --only-source "$1=$version" 2>/dev/null | grep '\.orig\.tar\.') || continue
    uri=${uri#\'}
    PATH=$PATH:/usr/lib/apt apt-helper "${debian_apt[@]}" download-file "${uri%\'}" "$2/$file" "$hash" || continue
    echo "$2/$file"
    return
  done
  return 1
}
