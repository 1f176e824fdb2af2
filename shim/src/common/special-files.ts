/** Names the files of this machine that have no contents to copy. It needs Node.js. */
import type { Stats } from 'node:fs';
import { builtin } from './builtin.ts';

function kindOf(stats: Stats): string | undefined {
  if (stats.isFIFO()) return 'a FIFO';
  if (stats.isSocket()) return 'a socket';
  return stats.isCharacterDevice() || stats.isBlockDevice() ? 'a device' : undefined;
}

/** Whether a file is a FIFO, a socket or a device. If so, it warns that the file is left out. */
export function leavesOut(path: string, stats: Stats, warn: (message: string) => void): boolean {
  const kind = kindOf(stats);
  // A link to /dev/null is a usual way to make a file empty.
  if (kind === undefined || linksToNull(path)) return false;
  warn(`"${path}" is ${kind}, so it is left out`);
  return true;
}

function linksToNull(path: string): boolean {
  const fs = builtin('node:fs');
  return fs.lstatSync(path).isSymbolicLink() && fs.realpathSync(path) === '/dev/null';
}
