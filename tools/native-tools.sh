#!/usr/bin/env bash
# native-tools.sh
#
# Gives a Debian whose own are older the GCC 16 and the CMake 4.4 that a checkout needs. They come from
# conda-forge into /opt/backtab-tools, and their commands into /usr/local/bin. Takes root and micromamba.
set -euo pipefail
prefix=/opt/backtab-tools

fail() {
  echo "backtab: $*" >&2
  exit 1
}

# is_at_least WANTED FOUND
is_at_least() { printf '%s\n' "$1" "$2" | sort --version-sort --check=quiet; }

machine=$(uname -m)
platform=linux-${machine/x86_64/64}
packages=()
is_at_least 16 "$(c++ -dumpversion 2>/dev/null)" || packages+=("gxx_impl_$platform=16")
is_at_least 4.4 "$(cmake --version 2>/dev/null | grep -m 1 -o '[0-9.]*$')" || packages+=(cmake=4.4)
[ ${#packages[@]} -gt 0 ] || exit 0
[ "$(id -u)" = 0 ] || fail "only root can install GCC and CMake in /usr/local/bin; run this as root"
command -v micromamba >/dev/null || fail "micromamba is missing; install it and try again"

echo "backtab: installing from conda-forge: ${packages[*]}" >&2
action=create
[ ! -d $prefix/conda-meta ] || action=install
micromamba $action --yes --quiet --prefix $prefix --override-channels --channel conda-forge "${packages[@]}"

if [[ ${packages[*]} == *cmake* ]]; then ln -sf $prefix/bin/{cmake,cpack,ctest} /usr/local/bin/; fi
[[ ${packages[*]} == *gxx* ]] || exit 0
[ -e /usr/include/stdio.h ] || { apt-get -qq update && apt-get -qq -y install libc6-dev >/dev/null; }
# conda-forge's GCC has a C library of its own, but the tests link Debian's libraries.
libraries=/usr/lib/$machine-linux-gnu
options="--sysroot=/ -B$libraries -idirafter /usr/include/$machine-linux-gnu"
for name in cc c++ gcc g++; do
  printf '#!/bin/sh\nexec %s %s "$@"\n' "$prefix/bin/$machine-conda-linux-gnu-$name" "$options" >/usr/local/bin/$name
  chmod +x /usr/local/bin/$name
done
ln -sf "$prefix/bin/$machine-conda-linux-gnu-gcc-ar" /usr/local/bin/gcc-ar
