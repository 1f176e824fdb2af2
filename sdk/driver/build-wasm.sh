#!/usr/bin/env bash
# build-wasm.sh OUTPUT
#
# Builds the compiler driver as a WebAssembly core module, with the toolchain that is set up.
# sdk/link/driver.mjs runs that module.
set -euo pipefail
driver=$(dirname "$(readlink -f "$0")")
output=${1:?usage: build-wasm.sh OUTPUT}

# As one file, since most of the time goes into the standard headers.
# A module's indices are read as 64-bit numbers, so each use of one would get a warning.
for source in "$driver"/*.cc "$driver"/../rewrite/*.cc; do
  [[ $source == *_test.cc ]] || echo "#include \"${source#"$driver"/}\""
done | "$driver/../../backtab" c++ -std=c++23 -Os -Wall -Wextra -Werror -fno-exceptions -fno-rtti \
  -Wno-narrow-long -I"$driver" -x c++ - --no-component -nostartfiles -Wl,--no-entry -o "$output"
