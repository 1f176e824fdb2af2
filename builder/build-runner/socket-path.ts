/** Where the runner's sockets are. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** Linux allows 107 bytes for the whole path of a socket. */
const longestDirectory = 70;

/** A path in a new directory that only this user can enter. The caller removes that directory. */
export function privateSocketPath(): string {
  const temporary = resolve(tmpdir());
  const parent = Buffer.byteLength(temporary) > longestDirectory ? '/tmp' : temporary;
  return join(mkdtempSync(join(parent, 'backtab-runner-')), 'socket');
}
