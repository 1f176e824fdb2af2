#!/bin/sh
# simulate.sh LAUNCHER RUNTIME PROGRAM ARGUMENT… : the toolchain file's emulator with BACKTAB_SIM.
launcher=$1 runtime=$2
shift 2
# Checks and generators are not simulated.
[ -n "${CTEST_INTERACTIVE_DEBUG_MODE-}" ] || exec "$launcher" run "--runtime=$runtime" "$@"
exec "$launcher" sim --test -- "$@"
