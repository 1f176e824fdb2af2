# Debian's packages: which are missing, and getting them. Sourced by setup.sh.

# need PACKAGE=FILE… : notes the packages whose FILE is missing.
missing=()
need() {
  local entry
  for entry; do
    # One package may have several of the files.
    [ -e "${entry#*=}" ] || [[ " ${missing[*]-} " = *" ${entry%%=*} "* ]] || missing+=("${entry%%=*}")
  done
}

# need_program PACKAGE=PROGRAM… : the same for programs, which may be anywhere in PATH.
need_program() {
  local entry
  for entry; do command -v "${entry#*=}" >/dev/null || need "${entry%%=*}=/usr/bin/${entry#*=}"; done
}

can_install() { [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; }

has_browser() {
  [ -n "${BACKTAB_CHROMIUM-}${BACKTAB_FIREFOX-}" ] ||
    command -v chromium chromium-browser google-chrome microsoft-edge firefox-esr firefox >/dev/null
}

lists_read=no
read_package_lists() {
  if [ $lists_read = no ] && can_install; then
    say "reading Debian's package lists"
    quietly apt-get -qq update || say "apt-get update failed, trying with the lists there are: $reason"
  fi
  lists_read=yes
}

has_package_lists() { [ -n "$(apt-get indextargets 'Created-By: Packages' 2>/dev/null)" ]; }

install_packages() {
  local size
  [ ${#missing[@]} -gt 0 ] || return 0
  if ! command -v apt-get >/dev/null; then
    fail "missing: ${missing[*]} (here named as Debian names them); install them and try again"
  fi
  if [ "$(id -u)" != 0 ]; then
    fail "missing Debian packages; as root run: apt-get install ${missing[*]}"
  fi
  size=$(LC_ALL=C apt-get install --no-install-recommends --assume-no "${missing[@]}" 2>/dev/null |
    sed -nE 's/^Need to get ([^/]*B).*/ (\1)/p' || true)
  say "installing Debian packages$size: ${missing[*]}"
  # Another apt-get may be at work on this machine.
  DEBIAN_FRONTEND=noninteractive quietly apt-get -qq install --no-install-recommends -y \
    -o DPkg::Lock::Timeout=600 "${missing[@]}" ||
    fail "apt-get could not install ${missing[*]}: $reason"
}
