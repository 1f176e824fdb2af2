import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { PublishedPort } from 'backtab';

/** A directory that is removed after the tests of the calling file. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-nodejs-'));
  after(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** A URL whose first download stalls after one byte. `closed` resolves when the client has given up. */
export async function stalledUrl(
  onrequest: () => void,
): Promise<{ url: URL; closed: Promise<unknown> }> {
  const server = createServer((socket) => {
    server.close();
    socket.on('error', () => undefined);
    socket.once('data', () =>
      socket.write('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n-', onrequest),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: new URL(`http://127.0.0.1:${port}/a.sql`), closed: once(server, 'close') };
}

/** Connects to a port of this machine. */
export async function open({ host, port }: PublishedPort): Promise<Socket> {
  const socket = connect({ host, port, allowHalfOpen: true });
  await once(socket, 'connect');
  return socket;
}

/** Sends a request and half-closes. Resolves to all that comes back. */
export async function exchange(
  where: PublishedPort,
  request: string | Uint8Array,
): Promise<Buffer> {
  return buffer((await open(where)).end(request));
}

/** Runs a script that must end by itself. Only another process can tell that its event loop is starved or held. */
export function runScript(script: URL, env: NodeJS.ProcessEnv = {}): void {
  execFileSync(process.execPath, [fileURLToPath(script)], {
    env: { ...process.env, ...env },
    ...{ encoding: 'utf8', stdio: 'pipe', timeout: 300_000, killSignal: 'SIGKILL' },
  });
}
