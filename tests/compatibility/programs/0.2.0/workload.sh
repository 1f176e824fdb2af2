# shellcheck shell=bash
cp build/wasm/examples/kv/kv-server.wasm .
manual reference/simulation "import { simulation }" >workload.mjs
node workload.mjs
