# shellcheck shell=bash
cat >search.mjs <<'END'
import { simulation } from 'backtab/sim';
const message = Array.from({ length: 90 }, (_, i) => `key ${i} is lost`).join(', ');
const sim = await simulation({
  nodes: [{ name: 'kv', program: 'build/wasm/examples/kv/kv-server.wasm' }],
  async workload() {
    throw new Error(message);
  },
});
await sim.check({ seeds: 1 }).catch((error) => console.log(error.message.includes(message)));
END
node search.mjs
