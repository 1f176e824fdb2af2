#!/usr/bin/env bash
# build.sh PROGRAM
#
# Builds a program of the gallery from the source of its Debian package. What is special to it is in
# PROGRAM/build.sh, which runs in the program's own build directory and has:
#
#   backtab          the command-line tool, with its compilers and build wrappers
#   port NAME…       adds ports to the prefix
#   fetch PACKAGE    unpacks the sources of Debian 12's PACKAGE into $sources/PACKAGE
#   copy PACKAGE     does that and makes a copy here, for programs that build among their sources
#   configure PACKAGE OPTION…
#                    copies it and runs its configure script, unless that has been done
#   compile OPTION…  compiles C++ of the gallery's own
#   finish FILE…     puts finished programs into build/gallery, as NAME.wasm if they have no extension
set -euo pipefail

program=$1
gallery=$(dirname "$(readlink -f "$0")")
root=$(dirname "$(dirname "$gallery")")
sources=$root/build/sources
built=$root/build/gallery
optimization=-O1
[ -z "${QUICK-}" ] || optimization=-O0
export CFLAGS=$optimization CXXFLAGS=$optimization
export PATH=$root:$PATH
# What make was called with here is not for the programs' own Makefiles.
unset MFLAGS MAKELEVEL PROGRAM TEST
export BACKTAB_JOBS=${BACKTAB_JOBS:-2}
export MAKEFLAGS=-j$BACKTAB_JOBS

# Other programs use the same ports, so these are always optimized.
port() {
  env -u CFLAGS -u CXXFLAGS backtab port add "$@"
}

fetch() {
  "$root/sdk/fetch-debian-source.sh" "$1" "$sources/$1"
}

copy() {
  fetch "$1"
  [ -d "$1" ] || cp -a "$sources/$1" .
}

configure() {
  [ ! -e "$1/configured" ] || return 0
  copy "$1"
  (cd "$1" && backtab configure "${@:2}" && touch configured)
}

compile() {
  backtab c++ -std=c++20 -O1 -Wall -Wextra -Werror "$@"
}

finish() {
  local file name
  for file; do
    name=${file##*/}
    [[ $name == *.* ]] || name+=.wasm
    # Moved, so that the next build links it again.
    mv "$file" "$built/$name"
    echo "build/gallery/$name" >>built.new
  done
}

# Objects of another C library cannot be linked, and configure's answers were about that one.
[ -e "$built/$program/musl" ] || find "$built/$program" -mindepth 1 ! -name log -delete 2>/dev/null || true
mkdir -p "$built/$program"
cd "$built/$program"
[ -z "${QUICK-}" ] || touch quick
touch musl
rm -f built.new
. "$gallery/$program/build.sh"
mv built.new built
