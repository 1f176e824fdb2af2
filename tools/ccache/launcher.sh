#!/bin/sh
# launcher.sh COMPILER ARGUMENT… -o OUTPUT -c SOURCE
#
# CMake's compiler launcher for our own C and C++. It uses ccache if the variables of environment.ts
# are set, and makes a result independent of the checkout's path.
set -eu
root=${0%/tools/ccache/launcher.sh}
output='' dependencies='' last=''
for argument; do
  case $last in
    -o) output=$argument ;;
    -MF) dependencies=$argument ;;
  esac
  last=$argument
done

# Runs a command on the files that the compiler has read.
with_inputs() {
  sed -e '1s/^[^:]*://' -e 's/\\$//' -e "s/['\"]/\\\\&/g" -e 's/\$\$/$/g' "$dependencies" | xargs "$@"
}

# A precompiled header contains absolute paths, so each checkout makes its own. ccache reads OUTPUT.sum
# in its place: a digest of the command and of all that it has read, without the checkout's path.
case $output in
  *.gch | *.pch)
    rm -f "$output.sum"
    touch "$output.started"
    "$@"
    inputs=$(with_inputs sha256sum)
    # If a header was edited meanwhile, the sum would describe something else.
    [ "$(with_inputs ls -tL "$output.started" | sed -n 1p)" = "$output.started" ] || exit 0
    pattern=$(printf %s "$root" | sed 's/[][\.*^$/]/\\&/g')
    printf '%s\n' "$@" "$inputs" | sed "s/$pattern//g" | sha256sum >"$output.sum"
    exit
    ;;
esac

[ -n "${BACKTAB_CCACHE-}" ] || exec "$@"

# A unity source includes files by absolute paths, which ccache sees through only by preprocessing it.
case $last in
  */Unity/*) unset CCACHE_DEPEND ;;
esac

# ccache gives the compiler relative paths. __FILE__ must be the same as without it.
up=$(realpath --relative-to=. "$root")
exec ccache "$@" "-fmacro-prefix-map=$up/="
