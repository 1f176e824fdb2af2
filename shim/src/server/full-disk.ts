import type { Clock } from '../host/clock.ts';
import type { ExitStatus } from '../index.ts';
import { codeOf } from '../thrown.ts';
import type { ServerOptions } from './options.ts';
import type { Output } from './output.ts';
import type { Recipe } from './recipe.ts';
import type { Storage } from './storage.ts';

/** The text of ENOSPC, which backtab's own messages have too. */
const NO_SPACE = /no space left/i;

/** The text of EDQUOT, which only a host directory gives. */
const OVER_QUOTA = /quota exceeded/i;

/** What the runtime prints when a named disk refuses a write. */
const REFUSAL = /^backtab: disk ".*" has no space left$/;

/** How long after a report of a full disk an exit is blamed on that, in milliseconds. */
const AFTERMATH_MS = 30_000;

/** A server, as the watch of its run sees it. */
export interface WatchedServer {
  readonly output: Output;
  /** Whether the fault `fillDisk` lasts. */
  readonly isDiskFull: boolean;
}

/**
 * Follows the output of one run, to find out whether a full disk has made it hang or exit. Clients can get their own
 * text into the output, so that counts only while the disk with the data may really be full.
 */
export class FullDiskWatch {
  isShuttingDown = false;
  /** Whether the run makes no progress for lack of space. */
  isHung = false;
  readonly #server: WatchedServer;
  readonly #recipe: Recipe;
  readonly #clock: Clock;
  readonly #kill: () => void;
  readonly #isStored: boolean;
  /** Whether a named disk has refused a write. The runtime does not report that of a host directory. */
  #mayHaveRefused: boolean;
  #reportedAtMs = -Infinity;
  #hasKilled = false;

  constructor(
    server: WatchedServer,
    recipe: Recipe,
    storage: Storage,
    clock: Clock,
    kill: () => void,
  ) {
    this.#server = server;
    this.#recipe = recipe;
    this.#clock = clock;
    this.#kill = kill;
    this.#isStored = storage.isPersistent(recipe.dataDirectory ?? '/');
    this.#mayHaveRefused = storage.hasHostDirectory;
  }

  read(line: string): void {
    const rules = this.#recipe.fullDisk;
    if (rules === undefined) return;
    const hangs = rules.hangs(line, this.isShuttingDown);
    const { isDiskFull: isFault, output } = this.#server;
    this.#mayHaveRefused ||= REFUSAL.test(line);
    if (!isFault && !(this.#isStored && this.#mayHaveRefused)) return;
    const hasOtherWords = rules.output?.test(line) === true;
    if (hasOtherWords || NO_SPACE.test(line) || OVER_QUOTA.test(line))
      this.#reportedAtMs = this.#clock.now();
    // A client looks for these words when it loses its connection. A long crash report pushes them out of the log.
    if (hasOtherWords || (this.#isRecent && !NO_SPACE.test(output.text)))
      output.add('backtab: the disk has no space left\n');
    if (!hangs || !this.#isRecent) return;
    this.isHung = true;
    // The server waits for the end of a fault, which cannot come during a shutdown.
    if (isFault && !this.isShuttingDown) return;
    this.#hasKilled = true;
    this.#kill();
  }

  /** Forgets the effects of the fault. Returns whether the run would hang in spite of that. */
  heal(): boolean {
    const isStuck = this.isHung && this.#recipe.fullDisk?.resumes !== true;
    this.isHung = false;
    this.#reportedAtMs = -Infinity;
    return isStuck;
  }

  /** Returns the run's end with the full disk as its cause, or undefined if that played no part. */
  explain(exit: ExitStatus): ExitStatus | undefined {
    if (this.#hasKilled)
      return { status: 125, reason: 'error', message: 'its disk has no space left', outputs: {} };
    if (!this.#isRecent || exit.status === 0 || exit.reason === 'killed') return undefined;
    if (isOutOfSpace(exit)) return exit;
    const end = exit.message ?? `it exited with status ${exit.status}`;
    return { ...exit, message: `its disk had no space left, and then ${end}` };
  }

  get #isRecent(): boolean {
    return this.#clock.now() - this.#reportedAtMs <= AFTERMATH_MS;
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
