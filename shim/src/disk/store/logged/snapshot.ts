import { inUse } from '../ownership.ts';
import type { Key, KeyRange, Snapshot, StoreRecord, Table } from '../store.ts';
import { Changes } from './changes.ts';
import type { LogPlace } from './log-place.ts';
import { findMark, type FoundMark } from './marks.ts';

/** How often to try to read a log that is being written, and how long to wait for its owner. */
const ATTEMPTS = 10;
const DRAIN_TIMEOUT_MS = 1000;

/** A store and its write-ahead log, as they are at one instant. */
export class LoggedSnapshot implements Snapshot {
  readonly name: string;
  onlost: undefined;
  readonly #take: () => Snapshot;
  readonly #place: LogPlace;
  #snapshot: Snapshot;
  /** What the log has and the store lacks. */
  #backlog = new Changes();

  /** @param take - makes a snapshot of the store, not yet opened */
  constructor(take: () => Snapshot, place: LogPlace) {
    this.#take = take;
    this.#place = place;
    this.#snapshot = take();
    this.name = this.#snapshot.name;
  }

  async open(): Promise<void> {
    await this.#snapshot.open();
    let mark = await findMark(this.#snapshot, this.#place);
    for (let attempt = 1; mark !== undefined; attempt++) {
      // A snapshot ends when anything else is awaited. The log is read before the next one is taken,
      // because the owner overwrites only records that the store has by then.
      await this.#snapshot.close();
      if (attempt > ATTEMPTS) throw inUse(this.name);
      const { file } = mark;
      const log = await this.#read(mark);
      this.#snapshot = this.#take();
      await this.#snapshot.open();
      mark = await findMark(this.#snapshot, this.#place);
      if (mark?.file !== file || log === undefined) continue;
      this.#backlog = new Changes((await mark.replay(log))?.operations);
      return;
    }
  }

  async read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    return this.#backlog.over(await this.#snapshot.read(table, range), table, range);
  }

  async keys(table: Table, range: KeyRange): Promise<Key[]> {
    return this.#backlog.overKeys(await this.#snapshot.keys(table, range), table, range);
  }

  commit(): Promise<void> {
    return this.#snapshot.commit([], 'relaxed');
  }

  close(): Promise<void> {
    return this.#snapshot.close();
  }

  /** The log, or no bytes if the store alone will do, or undefined if it cannot be read now. */
  async #read({ directory, file }: FoundMark): Promise<Uint8Array | undefined> {
    const log = await directory.read(file);
    if (typeof log !== 'string') return log;
    // Without its log, the disk shows what is left.
    if (log === 'missing') return new Uint8Array(0);
    // An owner that keeps writing also keeps answering.
    const isDrained = await this.#place.requestDrain(this.name, DRAIN_TIMEOUT_MS);
    return isDrained ? new Uint8Array(0) : undefined;
  }
}
