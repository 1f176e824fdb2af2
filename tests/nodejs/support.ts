import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after } from 'node:test';
import type { PublishedPort } from 'backtab';

/** A directory that is removed after the tests of the calling file. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-nodejs-'));
  after(() => rmSync(directory, { recursive: true }));
  return directory;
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
