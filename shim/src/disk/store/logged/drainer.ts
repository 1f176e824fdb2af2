import { within } from '../../../host/clock.ts';
import type { StoreOperation } from '../store.ts';
import { Changes } from './changes.ts';
import { DrainPacer } from './drain-pacer.ts';
import type { Owner } from './owner.ts';
import { sizeOf } from './space.ts';

/** Keeps the changes that the log has and the tables lack, and moves them there in one transaction. */
export class Drainer {
  readonly #owner: Owner;
  readonly #pacer: DrainPacer;
  readonly #onidle: () => void;
  /** The changes of the drain in flight, and those that have come since. */
  #draining = new Changes();
  #pending: Changes;
  #inFlight: Promise<void> | undefined;
  #hasFailed = false;

  /** @param onidle - called after each drain */
  constructor(owner: Owner, pending: Changes, onidle: () => void) {
    this.#owner = owner;
    this.#pacer = new DrainPacer(owner.host, owner.maxSize);
    this.#pending = pending;
    this.#onidle = onidle;
  }

  /** What a read must apply to the tables, oldest first. */
  get changes(): readonly Changes[] {
    return [this.#draining, this.#pending];
  }

  /** The changes that the next drain takes. */
  get pending(): Changes {
    return this.#pending;
  }

  /** The drain in flight. It never rejects. */
  get inFlight(): Promise<void> | undefined {
    return this.#inFlight;
  }

  /** Whether the last drain has failed. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** Notes a record that was appended to the log. */
  add(operations: readonly StoreOperation[]): void {
    this.#pending.addRecord(operations);
    if (this.#inFlight !== undefined) this.#pacer.appended();
  }

  /** What a commit should wait for before it is appended, if it would fill the log too quickly. */
  pauseFor(operations: readonly StoreOperation[], freeBytes: number): Promise<unknown> | undefined {
    if (this.#inFlight === undefined) return undefined;
    const delayMs = this.#pacer.delayFor(sizeOf(operations), freeBytes);
    return delayMs < 1 ? undefined : within(this.#owner.host, delayMs, this.#inFlight);
  }

  /**
   * Commits the pending changes to the tables, followed by `operations`.
   *
   * @param onstored - called if that succeeds, before another drain can start
   */
  drain(operations: readonly StoreOperation[], onstored: () => void): Promise<void> {
    const { store, invariants } = this.#owner;
    invariants.holds(this.#inFlight === undefined, 'one drain is in flight at a time');
    if (invariants.broken) return Promise.reject(invariants.broken);
    const pending = this.#pending;
    this.#draining = new Changes([...pending.operations(), ...operations]);
    this.#pending = new Changes();
    const all = fenced(this.#draining.operations());
    const bytes = sizeOf(all);
    this.#pacer.drainBegan(bytes);
    const done = store
      .commit(all, 'strict')
      .then(
        () => {
          this.#pacer.drainEnded(bytes);
          onstored();
          this.#hasFailed = false;
        },
        (error: unknown) => {
          this.#hasFailed = true;
          this.#pending = pending.followedBy(this.#pending);
          throw error;
        },
      )
      .finally(() => {
        this.#draining = new Changes();
        this.#inFlight = undefined;
        this.#onidle();
      });
    this.#inFlight = done.catch(() => undefined);
    return done;
  }
}

/** Makes the newest journal record an `add`, which fails if a later owner has replayed the log. */
function fenced(operations: StoreOperation[]): StoreOperation[] {
  let newest: Extract<StoreOperation, { kind: 'put' }> | undefined;
  for (const each of operations) {
    if (each.kind !== 'put' || each.table !== 'journal') continue;
    if (newest === undefined || each.key > newest.key) newest = each;
  }
  if (newest === undefined) return operations;
  return [...operations.filter((each) => each !== newest), { ...newest, kind: 'add' }];
}
