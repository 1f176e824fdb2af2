# shellcheck shell=bash
manual guide/adding-a-server kv/package.json
manual guide/adding-a-server kv/index.js
cp build/wasm/examples/kv/kv-server.wasm kv/
cat >use.mjs <<'END'
import { start } from './kv/index.js';
await using first = await start({ shared: true });
await using second = await start({ shared: true, signal: new AbortController().signal });
const { readable, writable } = await second.connect();
await writable.getWriter().write(new TextEncoder().encode('SET a b\n'));
console.log(new TextDecoder().decode((await readable.getReader().read()).value).slice(1, 3));
console.log(first.node.ip === second.node.ip);
END
node use.mjs
