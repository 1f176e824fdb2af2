import { codeOf } from '../thrown.ts';
import type { ServerOptions } from './options.ts';

/** Adds the way out to the error of a start that has found its named disk full. A recovery needs space, too. */
export function withRemedyForSpace(error: unknown, { disk, mounts }: ServerOptions): unknown {
  const all = Object.values<unknown>({ ...(mounts as object) });
  const name = disk ?? all.map((each) => (Object(each) as ServerOptions).disk).find(Boolean);
  if (name === undefined || !(error instanceof Error)) return error;
  if (codeOf(error) !== 'ENOSPC' && !/no space left/i.test(error.message)) return error;
  const remedy = `The disk has no space left. To read or dump its data, start a copy in memory with { from: openDisk('${name}') } in place of the disk.`;
  error.message = error.message.replace(/$/m, `\n${remedy}`);
  return error;
}
