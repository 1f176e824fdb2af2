import type { Host } from '../../../host/host.ts';
import { Invariants } from '../../../invariant.ts';
import { DiskError } from '../../error.ts';
import { copyOperations } from '../memory.ts';
import {
  checkAdds,
  CommitError,
  type Durability,
  type Key,
  type KeyRange,
  type NamedStore,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from '../store.ts';
import { Changes } from './changes.ts';
import { MAX_LOG_SIZE } from './log.ts';
import type { LogPlace } from './log-place.ts';
import { freeLeftovers, LogStarter } from './log-starter.ts';
import { MarkedStore } from './marked-store.ts';
import { damagedLog } from './marks.ts';
import type { LoggedStoreOptions, Owner } from './owner.ts';
import { ReadGate } from './read-gate.ts';
import { recoverLog } from './recovery.ts';
import { ReserveKeeper } from './reserve-keeper.ts';
import { fits, sizeOf } from './space.ts';

/** What happens to a commit. */
type State =
  /** The default: it goes straight to the tables in IndexedDB. */
  | { readonly kind: 'plain' }
  /** It is this owner's first, so an earlier owner may still be running. */
  | { readonly kind: 'unmounted' }
  /** It goes to the tables, and starts the log that the disk has asked for, once a file is ready. */
  | { readonly kind: 'starting'; readonly starter: LogStarter }
  /** It is appended to a log. */
  | { readonly kind: 'marked'; readonly marked: MarkedStore }
  /** It fails, because the log is damaged. Reads see the part before the damage. */
  | { readonly kind: 'salvaged'; readonly changes: Changes };

/**
 * The store of every disk in a browser. It wraps the disk's tables in IndexedDB, and by default passes
 * each commit to them. With the option `opfs`, it appends commits to a write-ahead log instead. A disk
 * without that option needs this class too, because an earlier owner may have left a log.
 */
export class LoggedStore implements NamedStore {
  readonly name: string;
  onlost: ((error: DiskError) => void) | undefined;
  damage: string | undefined;
  readonly #owner: Owner;
  readonly #reserve: ReserveKeeper;
  readonly #reads = new ReadGate();
  #state: State = { kind: 'unmounted' };
  /** Background work on the pool of log files, which may outlive the state `starting`. */
  #tidying: Promise<void> | undefined;
  #isClosed = false;
  /** Why the disk cannot be read. It can still be deleted. */
  #unusable: Error | undefined;

  /** @param store - the disk's tables, for this owner alone */
  constructor(host: Host, store: NamedStore, place: LogPlace, options: LoggedStoreOptions) {
    this.name = store.name;
    const invariants = new Invariants(host, (cause) =>
      this.#lose(new DiskError('EIO', `disk "${this.name}": ${cause.message}`, { cause })),
    );
    const maxSize = options.maxSize ?? MAX_LOG_SIZE;
    this.#owner = { host, store, place, options, maxSize, invariants };
    this.#reserve = new ReserveKeeper(this.#owner);
    store.invariants = invariants;
    store.onlost = (error) => this.#lose(error);
  }

  /** Copies the operations' values before anything is awaited. */
  async commit(
    operations: readonly StoreOperation[],
    durability: Durability,
    useReserve = false,
  ): Promise<void> {
    checkAdds(operations);
    this.#owner.invariants.throwIfBroken();
    if (useReserve) return this.#commitRemoval(copyOperations(operations), durability);
    await this.#commit(operations, durability, false);
    this.#reserve.countCommitted(sizeOf(operations));
    // A log has a reserve of its own.
    if (this.#state.kind !== 'marked') this.#reserve.takeIfDue();
  }

  #commit(
    operations: readonly StoreOperation[],
    durability: Durability,
    isRemoval: boolean,
  ): Promise<void> {
    if (this.#isClosed) throw new CommitError('failed', 'the store is closed');
    const state = this.#state;
    if (state.kind === 'plain') return this.#commitToTables(operations, durability);
    if (state.kind === 'marked')
      return state.marked.commit(copyOperations(operations), durability, isRemoval);
    if (state.kind === 'starting')
      return this.#startLog(state.starter, operations, durability, isRemoval);
    return this.#mount(copyOperations(operations), durability);
  }

  #commitToTables(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    const { store, invariants } = this.#owner;
    invariants.assert(
      this.#state.kind !== 'marked' && this.#changes.every(({ isEmpty }) => isEmpty),
      'no commit overtakes those in the log',
    );
    return store.commit(operations, durability);
  }

  get canOverlap(): boolean {
    return this.#state.kind === 'plain' && this.#owner.store.canOverlap === true;
  }

  async #commitRemoval(operations: StoreOperation[], durability: Durability): Promise<void> {
    const { store, place } = this.#owner;
    if (place.reserve === undefined) return this.#commit(operations, durability, true);
    await this.#reserve.releaseFor(async () => {
      // A refused transaction leaves copies of all that it deletes, so a small one goes first.
      const mayFit = this.#state.kind === 'marked' || (await store.reclaim?.()) !== false;
      return mayFit && fits(this.#commit(operations, durability, true));
    });
  }

  // ---- reading -------------------------------------------------------------------------------

  read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    return this.#read(
      () => this.#owner.store.read(table, range),
      (records, changes) => changes.over(records, table, range),
    );
  }

  keys(table: Table, range: KeyRange): Promise<Key[]> {
    return this.#read(
      () => this.#owner.store.keys(table, range),
      (keys, changes) => changes.overKeys(keys, table, range),
    );
  }

  /** Reads the tables, and applies the changes that they lacked when the read began. */
  #read<T>(read: () => Promise<T>, apply: (result: T, changes: Changes) => T): Promise<T> {
    return this.#reads.read(async () => {
      if (this.#unusable !== undefined) throw this.#unusable;
      const changes = this.#changes;
      return changes.reduce(apply, await read());
    });
  }

  /** What a log has and the tables lack, oldest first. */
  get #changes(): readonly Changes[] {
    const state = this.#state;
    if (state.kind === 'marked') return state.marked.changes;
    return state.kind === 'salvaged' ? [state.changes] : [];
  }

  // ---- opening -------------------------------------------------------------------------------

  async open(signal?: AbortSignal): Promise<void> {
    const { store } = this.#owner;
    await store.open(signal);
    this.#isClosed = false;
    this.#state = { kind: 'unmounted' };
    try {
      await this.#recover();
    } catch (error) {
      const isBusy = error instanceof DiskError && error.code === 'EBUSY';
      if (error instanceof Error && !isBusy) {
        this.#unusable = error;
        return;
      }
      await store.close();
      throw error;
    }
  }

  /**
   * Moves an earlier owner's log into the tables.
   *
   * @returns whether there was one
   */
  async #recover(): Promise<boolean> {
    const { host, store, place, options } = this.#owner;
    const found = await recoverLog(host, store, place);
    if (found === undefined) return false;
    const { operations, extent, damage } = found.backlog;
    const changes = new Changes(operations);
    if (extent) changes.records = extent.end.sequence - extent.mark.sequence;
    if (damage === undefined) {
      await this.#enterMarked(changes).inherit(found.mark, extent);
      return true;
    }
    this.#state = { kind: 'salvaged', changes };
    if ((options.salvage ?? false) === false) throw damagedLog(this.name, damage);
    this.damage = damage;
    return true;
  }

  /**
   * Commits for the first time. An earlier owner that still runs may have begun a log since this one
   * looked for it, and then would not collide with this one's commits.
   */
  async #mount(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    if (await this.#recover()) {
      throw new CommitError('conflict', 'an earlier owner has started a write-ahead log');
    }
    await this.#commitToTables(operations, durability);
    // Only a journal record fences earlier owners.
    if (operations.at(-1)?.table !== 'journal') return;
    if (!this.#owner.options.log) {
      this.#state = { kind: 'plain' };
      return;
    }
    const starter = new LogStarter(this.#owner);
    this.#tidying = starter.tidying;
    this.#state = { kind: 'starting', starter };
  }

  #startLog(
    starter: LogStarter,
    operations: readonly StoreOperation[],
    durability: Durability,
    isRemoval: boolean,
  ): Promise<void> {
    const isFence = durability === 'strict' && operations.at(-1)?.kind === 'add';
    // A new log would take the space that was released for a removal.
    if (!isFence || isRemoval || !starter.isWorthTrying)
      return this.#commitToTables(operations, durability);
    return starter.start(
      copyOperations(operations),
      (all) => this.#commitToTables(all, 'strict'),
      (log) => this.#enterMarked(new Changes()).use(log),
    );
  }

  #enterMarked(pending: Changes): MarkedStore {
    const marked = new MarkedStore(this.#owner, this.#reads, pending, {
      // An owner keeps its own log until it closes, so an open disk gets here only before its mount.
      onunmarked: () => (this.#state = { kind: 'unmounted' }),
      onlost: (error) => this.#lose(error),
    });
    this.#state = { kind: 'marked', marked };
    // The disk may have been lost while the caller waited.
    if (this.#isClosed) marked.close();
    return marked;
  }

  // ---- closing -------------------------------------------------------------------------------

  async close(isAbrupt = false): Promise<void> {
    // A commit that was appended during the last drain would be freed with the log.
    this.#isClosed = true;
    try {
      if (isAbrupt) return;
      if (this.#state.kind === 'marked') await this.#state.marked.unmark();
      this.#reserve.takeIfDue();
    } catch {
      // The next owner finds everything in the log.
    } finally {
      await this.#end();
      await this.#owner.store.close();
    }
  }

  async delete(): Promise<void> {
    await this.#end();
    // First, while this is the owner: afterwards, a new disk of this name may have a log.
    await freeLeftovers(this.#owner).catch(() => undefined);
    // Other disks take it again when they grow.
    await this.#owner.place.reserve?.release();
    await this.#owner.store.delete();
  }

  async #end(): Promise<void> {
    if (this.#state.kind === 'marked') await this.#state.marked.settle();
    await this.#tidying;
    await this.#reserve.taking;
    this.#closeFiles();
  }

  #lose(error: DiskError): void {
    // The next owner may be waiting for the log.
    this.#closeFiles();
    this.onlost?.(error);
    this.onlost = undefined;
  }

  #closeFiles(): void {
    this.#isClosed = true;
    const state = this.#state;
    if (state.kind === 'marked') state.marked.close();
    if (state.kind === 'starting') state.starter.close();
  }
}
