#!/usr/bin/env bash
# build.sh PROGRAM
#
# Builds a program of the gallery from the source of its Debian package. What is special to it is in
# PROGRAM/build.sh, which runs in the program's own build directory and has:
#
#   $CC, $CXX        the SDK's compilers
#   fetch PACKAGE    unpacks the sources of Debian 12's PACKAGE into $sources/PACKAGE
#   copy PACKAGE     does that and makes a copy here, for programs that build among their sources
#   configure PACKAGE OPTION…
#                    fetches it and runs its configure in the directory PACKAGE here
#   finish FILE…     puts finished programs into build/gallery
set -euo pipefail

program=$1
gallery=$(dirname "$(readlink -f "$0")")
root=$(dirname "$(dirname "$gallery")")
sources=$root/build/sources
built=$root/build/gallery
optimization=-O1
[ -z "${QUICK-}" ] || optimization=-O0
export CFLAGS=$optimization CXXFLAGS=$optimization
# Build systems take no spaces in paths, which the checkout's may have: they get names and relative ones.
export PATH=$root:$gallery:$PATH CC='backtab cc' CXX='backtab c++'
# What make was called with here is not for the programs' own Makefiles.
unset MAKEFLAGS MFLAGS MAKELEVEL

fetch() {
  "$root/sdk/fetch-debian-source.sh" "$1" "$sources/$1"
}

copy() {
  fetch "$1"
  [ -d "$1" ] || cp -a "$sources/$1" .
}

# Its hundred little programs have to link, not to run.
configure() {
  [ ! -e "$1/Makefile" ] || return 0
  fetch "$1"
  mkdir -p "$1"
  (cd "$1" && CC="$CC --no-component" "../../../sources/$1/configure" --host=wasm32-unknown-none \
    --disable-dependency-tracking --disable-shared "${@:2}")
}

finish() {
  cp "$@" "$built/"
  printf 'build/gallery/%s\n' "${@##*/}" >>built.new
}

mkdir -p "$built/$program"
cd "$built/$program"
[ -z "${QUICK-}" ] || touch quick
# They are linked again when what the SDK adds to them has changed.
find . -name '*.wasm' -delete
rm -f built.new
. "$gallery/$program/build.sh"
mv built.new built
