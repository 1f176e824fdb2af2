import type { Stats } from 'node:fs';
import { leavesOut as isLeftOut } from '../../../../shim/src/tool/files.ts';
import { report } from '../output/report.ts';
import { printable } from '../output/terminal.ts';

/** Whether a file is a FIFO, a socket or a device. If so, it tells the user that the file is left out. */
export function leavesOut(path: string, stats: Stats): boolean {
  return isLeftOut(path, stats, (message) => report(printable(message)));
}
