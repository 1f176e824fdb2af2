import type { ExitStatus } from '../index.ts';
import { codeOf } from '../thrown.ts';
import type { ServerOptions } from './options.ts';
import type { Output } from './output.ts';
import type { Recipe } from './recipe.ts';

/** The texts of ENOSPC and EDQUOT. The runtime prints the first one too, when a named disk becomes full. */
const NO_SPACE = /no space left|quota exceeded/i;

/** Follows the output of one run, to find out whether a full disk has made it hang or exit. */
export class FullDiskWatch {
  isShuttingDown = false;
  /** Whether the run cannot go on, and has to be killed. */
  isHung = false;
  readonly #recipe: Recipe;
  readonly #output: Output;
  readonly #onhang: () => void;
  #wasFull = false;

  constructor(recipe: Recipe, output: Output, onhang: () => void) {
    this.#output = output;
    this.#recipe = recipe;
    this.#onhang = onhang;
  }

  read(line: string): void {
    const rules = this.#recipe.fullDisk;
    if (rules?.output?.test(line) === true) {
      // A client looks for these words when it loses its connection.
      this.#output.add('backtab: the disk has no space left\n');
      this.#wasFull = true;
    }
    this.#wasFull ||= NO_SPACE.test(line);
    const hangs = rules?.hangs(line, this.isShuttingDown) === true;
    if (!hangs || !this.#wasFull || this.isHung) return;
    this.isHung = true;
    this.#onhang();
  }

  /** Returns the run's end with the full disk as its cause, or undefined if that played no part. */
  explain(exit: ExitStatus): ExitStatus | undefined {
    if (this.isHung)
      return { status: 125, reason: 'error', message: 'its disk has no space left', outputs: {} };
    // A job's status is its own result.
    const hasFailed = exit.status !== 0 && exit.reason !== 'killed' && this.#recipe.port;
    if (!this.#wasFull || !hasFailed) return undefined;
    if (isOutOfSpace(exit)) return exit;
    const end = exit.message ?? `it exited with status ${exit.status}`;
    return { ...exit, message: `its disk had no space left, and then ${end}` };
  }
}

/** Whether a full disk has ended a server, perhaps in another tab. */
export function isOutOfSpace({ message = '' }: ExitStatus): boolean {
  return NO_SPACE.test(message);
}

/** Adds the way out to the error of a start that has found its named disk full. A recovery needs space, too. */
export function withRemedyForSpace(error: unknown, { disk, mounts }: ServerOptions): unknown {
  const all = Object.values<unknown>({ ...(mounts as object) });
  const name = disk ?? all.map((each) => (Object(each) as ServerOptions).disk).find(Boolean);
  if (name === undefined || !(error instanceof Error)) return error;
  if (codeOf(error) !== 'ENOSPC' && !NO_SPACE.test(error.message)) return error;
  const remedy = `The disk has no space left. To read or dump its data, start a copy in memory with { from: openDisk('${name}') } in place of the disk.`;
  error.message = error.message.replace(/$/m, `\n${remedy}`);
  return error;
}
