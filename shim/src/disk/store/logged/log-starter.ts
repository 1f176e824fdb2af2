import type { StoreOperation } from '../store.ts';
import { legacyFileOf } from './legacy.ts';
import { Log } from './log.ts';
import { putMark } from './marks.ts';
import type { Owner } from './owner.ts';
import { addSpares, freeFile, freeFilesOf, takeFile, type FreeFile } from './pool.ts';
import { fits } from './space.ts';

/** The state between the mount of a disk that wants a log, and the commit that starts that log. */
export class LogStarter {
  readonly #owner: Owner;
  /** The file that will be the log. */
  #file: FreeFile | undefined;
  /** The work of getting that file from the pool, and of tidying the pool afterwards. */
  #taking: Promise<void> | undefined;
  readonly tidying: Promise<void>;

  constructor(owner: Owner) {
    this.#owner = owner;
    const { host, place } = owner;
    const taking = takeFile(place, host);
    this.#taking = taking.then((file) => {
      this.#file = file;
      this.#taking = undefined;
    });
    this.tidying = taking
      .then((file) => freeLeftovers(owner, file?.name))
      .then((count) => addSpares(place, count, host))
      // Without spares, the next disk is slower at first.
      .catch(() => undefined);
  }

  /** Whether {@link start} may find a file. */
  get isWorthTrying(): boolean {
    return this.#taking !== undefined || this.#settledFile !== undefined;
  }

  /** The file, once its name would survive a power loss. */
  get #settledFile(): FreeFile | undefined {
    const file = this.#file;
    return file && this.#owner.host.systemTime() >= file.settledAtMs ? file : undefined;
  }

  /**
   * Commits to the tables, together with the mark of a new log if a file and space are available.
   *
   * @param commit - makes a strict commit to the tables
   * @param onstarted - takes the log, if its mark was stored
   */
  async start(
    operations: readonly StoreOperation[],
    commit: (operations: readonly StoreOperation[]) => Promise<void>,
    onstarted: (log: Log) => void,
  ): Promise<void> {
    const { host, store, maxSize, invariants } = this.#owner;
    await this.#taking;
    const free = this.#settledFile;
    const log = free && Log.create(host, free.file, free.name, store.name, maxSize, invariants);
    if (log !== undefined) {
      this.#file = undefined;
      try {
        if (await fits(commit([putMark(log.head), ...operations]))) {
          onstarted(log);
          return;
        }
      } catch (error) {
        // The store may have the mark if its connection broke, so the file keeps its header.
        log.close();
        throw error;
      }
      this.#file = free;
    }
    // The commit may fit without the log.
    free?.file.truncate(0);
    await commit(operations);
  }

  /** Returns an unused file to the pool. */
  close(): void {
    if (this.#file !== undefined) freeFile(this.#file.file);
    this.#file = undefined;
  }
}

/**
 * Frees the logs that earlier owners of this disk have left.
 *
 * @returns how many files of the pool are free
 */
export async function freeLeftovers({ store, place }: Owner, except?: string): Promise<number> {
  await place.legacyLogs.remove(legacyFileOf(store.name));
  return freeFilesOf(store.name, place.logs, except);
}
