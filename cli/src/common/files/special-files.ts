/** Names the files of this machine that have no contents to copy. */
import type { Stats } from 'node:fs';
import { report } from '../output/report.ts';
import { printable } from '../output/terminal.ts';

function kindOf(stats: Stats): string | undefined {
  if (stats.isFIFO()) return 'a FIFO';
  if (stats.isSocket()) return 'a socket';
  return stats.isCharacterDevice() || stats.isBlockDevice() ? 'a device' : undefined;
}

/** Whether a file is a FIFO, a socket or a device. If so, it tells the user that the file is left out. */
export function leavesOut(path: string, stats: Stats): boolean {
  const kind = kindOf(stats);
  if (kind !== undefined) report(printable(`"${path}" is ${kind}, so it is left out`));
  return kind !== undefined;
}
