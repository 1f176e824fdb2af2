# Debian's packages: which are missing, and getting them. Sourced by setup.sh.

# The first LLVM that this toolchain was made for.
readonly oldest_llvm=22

# Sets $llvm to the version of LLVM to use: what was found earlier, or the newest that is installed,
# or the newest that Debian serves. $toolchain/llvm leads to it, for all who use its tools.
find_llvm() {
  if [ -e "$toolchain/llvm/bin/clang" ]; then
    llvm=$(readlink "$toolchain/llvm")
    llvm=${llvm##*-}
    return
  fi
  llvm=$(printf '%s\n' /usr/lib/llvm-*/bin/clang | newest_llvm)
  if [ -z "$llvm" ] && command -v apt-cache >/dev/null; then
    read_package_lists
    llvm=$(apt-cache search --names-only '^clang-[0-9]+$' | newest_llvm)
  fi
  [ -n "$llvm" ] || fail "clang $oldest_llvm or newer is missing, and this system's packages have none;" \
    "install it, or set WASI_SDK_PATH to a wasi-sdk"
}

# The highest version named in the lines of standard input, if it is high enough.
newest_llvm() {
  sed -nE 's/^[^0-9]*([0-9]+).*/\1/p' | sort -n |
    awk -v oldest=$oldest_llvm '$1 >= oldest { newest = $1 } END { if (newest) print newest }'
}

# need PACKAGE=FILE… : notes the packages whose FILE is missing.
missing=()
need() {
  local entry
  for entry; do
    # One package may have several of the files.
    [ -e "${entry#*=}" ] || [[ " ${missing[*]-} " = *" ${entry%%=*} "* ]] || missing+=("${entry%%=*}")
  done
}

lists_read=no
read_package_lists() {
  if [ $lists_read = no ] && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    say "reading Debian's package lists"
    quietly apt-get -qq update || say "apt-get update failed, trying with the lists there are: $reason"
  fi
  lists_read=yes
}

has_package_lists() { [ -n "$(apt-get indextargets 'Created-By: Packages' 2>/dev/null)" ]; }

# unpack_package NAME : puts the files of a package into $work/NAME, without installing it.
unpack_package() {
  local download
  say "downloading $1"
  open_work
  download=(env "--chdir=$work" apt-get download "$1")
  # Old lists name versions that mirrors have dropped.
  quietly "${download[@]}" || { read_package_lists && quietly "${download[@]}"; } ||
    fail "$1 could not be downloaded from Debian; run apt-get update as root and try again: $reason"
  dpkg-deb --extract "$work/$1"_*.deb "$work/$1"
}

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
