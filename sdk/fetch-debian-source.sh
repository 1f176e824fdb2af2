#!/usr/bin/env bash
# fetch-debian-source.sh [--binary] PACKAGE[/RELEASE] DIRECTORY
#
# `backtab port fetch`, but it prints nothing, and does nothing when DIRECTORY is there already.
[ -d "${*: -1}" ] || exec "$(dirname "$(readlink -f "$0")")/../backtab" port fetch "$@" >/dev/null
