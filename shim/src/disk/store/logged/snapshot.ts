import { sleep } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';
import { inUse } from '../ownership.ts';
import type { Key, KeyRange, OpenOptions, Snapshot, StoreRecord, Table } from '../store.ts';
import { Changes } from './changes.ts';
import type { DrainRequest, LogPlace } from './log-place.ts';
import { damagedLog, findMark, type FoundMark } from './marks.ts';

/** How long to try to read a log that is being written, in all and between two tries. */
const PATIENCE_MS = 60_000;
const PAUSE_MS = 20;

/** A store and its write-ahead log, as they are at one instant. */
export class LoggedSnapshot implements Snapshot {
  readonly name: string;
  onlost: undefined;
  damage: string | undefined;
  readonly #salvage: boolean;
  readonly #host: Host;
  readonly #take: () => Snapshot;
  readonly #place: LogPlace;
  #snapshot: Snapshot;
  /** What the log has and the store lacks. */
  #backlog = new Changes();

  /** @param take - makes a snapshot of the store, not yet opened */
  constructor(
    host: Host,
    take: () => Snapshot,
    place: LogPlace,
    { salvage = false }: OpenOptions = {},
  ) {
    this.#salvage = salvage !== false;
    this.#host = host;
    this.#take = take;
    this.#place = place;
    this.#snapshot = take();
    this.name = this.#snapshot.name;
  }

  async open(): Promise<void> {
    await this.#snapshot.open();
    let mark = await findMark(this.#snapshot, this.#place);
    let suspected: string | undefined;
    while (mark !== undefined) {
      // A snapshot ends when anything else is awaited. The log is read before the next one is taken,
      // because the owner overwrites only records that the store has by then.
      await this.#snapshot.close();
      const { file } = mark;
      const log = await this.#read(mark);
      this.#snapshot = this.#take();
      await this.#snapshot.open();
      mark = await findMark(this.#snapshot, this.#place);
      if (mark?.file !== file) continue;
      const { operations, damage, extent } = await mark.replay(log ?? 'missing');
      if (log !== undefined && damage !== undefined) {
        // A log that changes while it is read can look damaged, but not twice at the same record.
        const earlier = suspected;
        suspected = `${file} ${extent?.end.sequence}`;
        if (suspected !== earlier) continue;
        if (!this.#salvage) throw damagedLog(this.name, damage);
        this.damage = damage;
      }
      this.#backlog = new Changes(operations);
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

  /** The log, or undefined if the store alone will do. */
  async #read({ directory, file }: FoundMark): Promise<Uint8Array | 'missing' | undefined> {
    const deadline = this.#host.now() + PATIENCE_MS;
    let request: DrainRequest | undefined;
    try {
      while (request?.isDone !== true) {
        const log = await directory.read(file);
        if (log !== 'changing') return log;
        if (this.#host.now() >= deadline) throw inUse(this.name);
        // An owner that never pauses long enough for a read still answers.
        request ??= this.#place.requestDrain(this.#host, this.name);
        await sleep(this.#host, PAUSE_MS);
      }
      return undefined;
    } finally {
      request?.close();
    }
  }
}
