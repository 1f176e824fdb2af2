# shellcheck shell=bash disable=SC2028
cat >queue.ts <<'END'
import { defineServer, read, type ServerOptions } from 'backtab/server';
interface Options extends ServerOptions {
  readonly signal?: string;
  readonly shared?: boolean;
  readonly variables?: unknown;
}
const show = ({ signal, shared, variables }: Options) => `${signal} ${shared} ${JSON.stringify(variables)}`;
export const { start, validate } = defineServer<Options>({
  assets: {
    name: '@example/queue',
    program: new URL('build/wasm/examples/kv/kv-server.wasm', import.meta.url),
  },
  options: { signal: read.optional(read.string), shared: read.optional(read.boolean), variables: () => 0 },
  recipe: (options) => ({
    title: 'queue',
    port: 6379,
    shutdown: 'SIGKILL',
    url: (authority) => `queue://${authority}`,
    clientEnv: () => ({
      ALL: show(options),
      ONE: String(options.signal ?? options.variables),
    }),
  }),
});
END
tsc --noEmit --strict --skipLibCheck --module nodenext --target esnext --types node queue.ts
for word in signal=HUP variables=strict; do ./backtab with ./queue.ts $word -- printenv ONE; done
echo "import { writeFileSync } from 'node:fs'; writeFileSync('seen', process.env.ALL + '\n');" >a.test.mjs
for text in '{b}' '{port}'; do
  echo "import { forNodeTest } from 'backtab/test';
    forNodeTest({ './queue.ts': { signal: 'HUP', shared: true, variables: { a: '$text' } } });" >servers.mjs
  node --test --import ./servers.mjs a.test.mjs >&2
  cat seen
done
echo '{ "nodes": [{ "name": "q", "server": "queue", "options": { "signal": "HUP", "shared": true } }] }' >stack.json
node --input-type=module -e "import { up } from 'backtab/stack';
  await using stack = await up('stack.json', { servers: { queue: await import('./queue.ts') } });
  console.log(stack.server('q').env.ALL);"
