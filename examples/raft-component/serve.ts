/** `make raft-component`: serves the page, the component and the package. Any static web server would do. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import sirv from 'sirv';

const root = join(import.meta.dirname, '../..');
const folder = (path: string) => sirv(join(root, path), { dev: true });

/** Resolves when the server listens on this port of 127.0.0.1. */
export async function serve(port: number): Promise<Server> {
  const page = folder('examples/raft-component');
  const built = folder('build/wasm/examples/raft-component');
  const runtime = folder('shim/dist');
  const server = createServer((request, response) => {
    const { url = '/' } = request;
    if (url.startsWith('/backtab/')) {
      request.url = url.slice('/backtab'.length);
      runtime(request, response);
    } else page(request, response, () => built(request, response));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return server;
}

if (import.meta.main) {
  // A browser keeps the disks by origin, so the port stays the same.
  const port = Number(process.env['PORT'] || 7378);
  try {
    await serve(port);
    console.log(`Open http://127.0.0.1:${port}/ in three tabs. Ctrl-C stops the server.`);
  } catch (error) {
    console.error(`cannot serve the page (${String(error)}); choose another port with PORT=N`);
    process.exitCode = 1;
  }
}
