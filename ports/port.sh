#!/usr/bin/env bash
# port.sh add|remove|list [PORT…]
#
# Builds libraries from the upstream sources of Debian's packages into the prefix. README.md describes
# the recipes. A port is installed if $records has the list of its files, which is written last.
set -euo pipefail
ports=$(dirname "$(readlink -f "$0")")
sdk=$(dirname "$ports")/sdk
# shellcheck source=environment.sh
. "$sdk/cross/environment.sh"
records=$BACKTAB_PREFIX/share/backtab/ports

# Sets the variables and the function `build` of a recipe.
load() {
  [[ $1 =~ ^[a-z0-9-]+$ && -e $ports/$1/recipe.sh ]] ||
    fail "there is no port \"$1\"; \"backtab port list\" shows the available ones"
  about='' package=$1 form='' depends='' tools=''
  # shellcheck source=/dev/null
  . "$ports/$1/recipe.sh"
}

is_installed() { [ -e "$records/$1" ]; }

# Appends a port to $plan, after the missing ports that it depends on.
plan=()
add_to_plan() {
  local each
  load "$1"
  if is_installed "$1" || [[ " ${plan[*]} " == *" $1 "* ]]; then return; fi
  for each in $tools; do need_program "${each%=*}" "${each#*=}"; done
  for each in $depends; do add_to_plan "$each"; done
  plan+=("$1")
}

# What recipes call.
configure() { "$sdk/cross/wrap.sh" configure "$@"; }
make() { "$sdk/cross/wrap.sh" make "$@"; }
meson() { "$sdk/cross/wrap.sh" meson "$@"; }
cmake_install() {
  "$sdk/cross/wrap.sh" cmake -B backtab-build -DCMAKE_BUILD_TYPE=None -DBUILD_SHARED_LIBS=OFF \
    -DBUILD_TESTING=OFF -S "$@"
  make -C backtab-build install
}

build_port() {
  local name=$1 source work stage status
  load "$name"
  say "building $name"
  source=$toolchain/sources/$package
  "$sdk/fetch-debian-source.sh" ${form:+"--$form"} "$package" "$source" || exit 125
  work=$cross/build/$name
  stage=$work/stage$prefix
  rm -rf "$work"
  mkdir -p "$stage"/{include,lib/pkgconfig}
  cp -dR --preserve=mode,timestamps "$source" "$work/source"
  # Not as a condition, where a failing command would not end the subshell.
  set +e
  (
    set -e
    cd "$work/source"
    DESTDIR=$work/stage build
  ) >"$work/log" 2>&1 </dev/null 9>&-
  status=$?
  set -e
  if [ $status != 0 ]; then
    tail -n 15 "$work/log" >&2
    fail "the port $name could not be built; the whole output is in $work/log"
  fi
  # libtool's files name the build directory.
  rm -rf "$stage"/share/{doc,info,man} "$stage"/lib/*.la
  (cd "$stage" && find . ! -type d -printf '%P\n') >"$work/files"
  cp -a "$stage/." "$prefix"
  mv "$work/files" "$records/$name"
  rm -rf "$work"
}

lock() {
  mkdir -p "$records"
  exec 9>"$records.lock"
  flock 9
}

port_add() {
  local name
  [ $# -gt 0 ] || fail 'name the ports to add, as in "backtab port add zlib"'
  enter_cross_environment
  lock
  for name; do
    add_to_plan "$name"
    if is_installed "$name"; then say "$name is already installed"; fi
  done
  export CFLAGS=${CFLAGS--O2} CXXFLAGS=${CXXFLAGS--O2} MAKEFLAGS=-j${BACKTAB_JOBS:-$(nproc)}
  for name in "${plan[@]}"; do build_port "$name"; done
}

port_remove() {
  local name record
  [ $# -gt 0 ] || fail 'name the ports to remove, as in "backtab port remove zlib"'
  lock
  for name; do
    load "$name"
    is_installed "$name" || fail "the port $name is not installed"
    for record in "$records"/*; do
      record=${record##*/}
      [[ " $* " != *" $record "* && -e $ports/$record/recipe.sh ]] || continue
      load "$record"
      [[ " $depends " != *" $name "* ]] || fail "the port $record needs $name; remove both"
    done
  done
  cd "$BACKTAB_PREFIX"
  for name; do
    is_installed "$name" || continue
    xargs -r -d '\n' rm -f -- <"$records/$name"
    rm "$records/$name"
  done
  find include lib -mindepth 1 -type d -empty -delete
}

port_list() {
  local recipe name state
  [ $# = 0 ] || fail '"backtab port list" takes no arguments'
  printf '%-10s %-10s %s\n' PORT INSTALLED DESCRIPTION
  for recipe in "$ports"/*/recipe.sh; do
    name=$(basename "${recipe%/*}")
    load "$name"
    if is_installed "$name"; then state=yes; else state=no; fi
    printf '%-10s %-10s %s\n' "$name" $state "$about${depends:+ (needs ${depends// /, })}"
  done
}

case ${1-} in
  add | remove | list) "port_$1" "${@:2}" ;;
  *) fail "unknown command '${1-}' (see \"backtab help port\")" ;;
esac
