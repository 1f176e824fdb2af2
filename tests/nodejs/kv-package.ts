/** A small server package. As a script, it serves the host directory in its argument. */
import { defineServer, read, type ServerOptions } from 'backtab/server';

/** Without the option `data`, it names no data directory. */
export const kv = defineServer<ServerOptions & { data?: string }>({
  assets: {
    name: 'kv',
    program: new URL('../../build/wasm/examples/kv/kv-server.wasm', import.meta.url),
  },
  options: { data: read.optional(read.string) },
  recipe: ({ data }) => ({
    title: 'kv',
    args: ['--port', '6379', '--data', data ?? '/data'],
    port: 6379,
    ...(data !== undefined && { dataDirectory: data }),
    shutdown: 'SIGTERM',
    url: (authority) => authority,
  }),
});

const [, script, directory] = process.argv;
if (script === import.meta.filename && directory !== undefined) {
  await kv.start({ data: '/host', mounts: { '/host': { directory } } });
  process.stdout.write('ready\n');
}
