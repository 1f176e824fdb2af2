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

# install_from_conda NAME PACKAGE : each has its own folder, or compiled programs would load CMake's libraries.
install_from_conda() {
  [ "$(id -u)" = 0 ] || fail "only root can install $1 in /usr/local/bin; run this as root"
  command -v micromamba >/dev/null || fail "micromamba is missing; install it and try again"
  echo "backtab: installing $2 from conda-forge" >&2
  micromamba create --yes --quiet --prefix "$prefix/$1" --override-channels --channel conda-forge "$2"
}

if ! is_at_least 4.4 "$(cmake --version 2>/dev/null | grep -m 1 -o '[0-9.]*$')"; then
  install_from_conda cmake cmake=4.4
  ln -sf $prefix/cmake/bin/{cmake,cpack,ctest} /usr/local/bin/
fi

if ! is_at_least 16 "$(c++ -dumpversion 2>/dev/null)"; then
  machine=$(uname -m)
  install_from_conda gcc "gxx_impl_linux-${machine/x86_64/64}=16"
  [ -e /usr/include/stdio.h ] || { apt-get -qq update && apt-get -qq -y install libc6-dev >/dev/null; }
  commands=$prefix/gcc/bin/$machine-conda-linux-gnu
  # conda-forge's GCC has a C library of its own, but the tests link Debian's libraries.
  options="--sysroot=/ -B/usr/lib/$machine-linux-gnu -idirafter /usr/include/$machine-linux-gnu"
  ln -sf "$commands-gcc-ar" /usr/local/bin/gcc-ar
  # The last one shows that all are there.
  for name in gcc g++ cc c++; do
    rm -f /usr/local/bin/$name
    printf '#!/bin/sh\nexec %s %s "$@"\n' "$commands-$name" "$options" >/usr/local/bin/$name
    chmod +x /usr/local/bin/$name
  done
fi
