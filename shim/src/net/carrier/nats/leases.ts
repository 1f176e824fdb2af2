import { JetStreamApiCodes, JetStreamApiError } from '@nats-io/jetstream';
import type { KV, KvEntry } from '@nats-io/kv';
import { errors } from '@nats-io/nats-core';
import { type Cancel, every, sleep } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';
import { isAddressLock, resourceName } from '../../directory/directory.ts';
import type { Gone } from '../../../host/locks.ts';
import { OUTAGE_MS, RETRY_MS } from './bucket-stream.ts';
import type { Bucket, BucketState, Change } from './engine.ts';
import { followKeys } from './follow-keys.ts';
import { Revisions } from './revisions.ts';

/** How often a lease is renewed in the time after which it expires. */
const RENEWALS = 6;

/** How often it is looked for what is overdue, in the time between two renewals. */
const LOOKS = 6;

/** How long a query waits for the followed keys before it asks the server again, in milliseconds. */
const CATCH_UP_TIMEOUT_MS = 2000;

/** After how many rounds of renewals the bucket's replicas are checked. */
const MAINTENANCE_ROUNDS = 10;

/** The prefix of the leases that map a node's name to its address. */
const HOST_PREFIX = resourceName('host', '');

/** The prefix of the leases on names. A node has joined once it holds one. */
const NAME_PREFIX = resourceName('name', '');

/** Stands for an answer that went with a lost connection. */
const LOST = Symbol('lost');

/** What the leases tell whose they are. */
export interface LeaseEvents {
  /** Somebody else has a lease that nobody had. */
  appeared(name: string, holder: string): void;
  /** Whether the node whose life a lease stands for says that it is alive. */
  isAlive(name: string): Promise<boolean>;
  /** The leases had expired, and were taken again: others may have taken the node for dead. */
  restored(): void;
  /** Somebody else has a lease that was held here. */
  lost(name: string): void;
}

/** Who takes leases. */
export interface Lessee {
  /**
   * All who share it also share locks of their own, which they take first: a lease of the same machine
   * is that of a dead holder.
   */
  readonly machine: string;
  /** This holder alone. */
  readonly id: string;
  /** What no other machine knows, and this one still does when it is started again. */
  readonly proof?: string | undefined;
}

interface Seen {
  readonly holder: string;
  readonly revision: number;
  /** The server's time of the last renewal, in milliseconds. */
  readonly renewed: number;
}

/**
 * Locks in a key-value bucket of the server: a key is created by one only, and expires unless its
 * holder renews it. All keys are followed, so that looking costs no more than one question.
 *
 * Times are compared by the server's clock alone, as the renewals show it; this node's own show it
 * every few seconds.
 */
export class Leases {
  readonly #host: Host;
  readonly #kv: KV;
  readonly #bucket: Bucket;
  readonly #lessee: Lessee;
  /** What is written into the leases: `MACHINE/ID`, and `/PROOF` if there is one. */
  readonly #holder: string;
  readonly #events: LeaseEvents;
  /** The revisions of the leases held here; 0 if the server may have lost the lease. */
  readonly #held = new Map<string, number>();
  readonly #seen = new Map<string, Seen>();
  /** The ids of nodes by their IPv4 address. */
  readonly #nodes = new Map<string, string>();
  readonly #watches = new Map<string, { readonly callbacks: Set<Gone>; readonly since: number }>();
  readonly #revisions: Revisions;
  /** When the bucket was created, as the server said last. */
  #created: string;
  #rounds = 0;
  /** The server's time, as the followed keys have shown it. */
  #time = 0;
  /** Since when everybody can renew; undefined from a lost connection to the first renewal after it. */
  #steadySince: number | undefined;
  /** When that time was shown, and when the next renewal is due, by this node's clock. */
  #shownAt = 0;
  #renewAt = 0;
  /** Whether all keys are being looked at anew: until that is done, some seem older than they are. */
  #isLooking = true;
  #stopFollowing: () => void = () => undefined;
  readonly #stopTicking: Cancel;
  /** The newest round of renewals, while it is in flight. */
  #renewal: Promise<void> | undefined;
  #recovery: Promise<unknown> | undefined;
  #ended = false;
  #releases: Promise<unknown>[] = [];
  /** Dead holders whose leases were given back here, and when, by the server's time. */
  readonly #buried = new Map<string, number>();
  /** What ends the questions that went with a lost connection. */
  readonly #questions = new Set<() => void>();

  constructor(host: Host, bucket: Bucket, lessee: Lessee, events: LeaseEvents) {
    this.#host = host;
    const { machine, id, proof } = lessee;
    this.#revisions = new Revisions(host);
    this.#kv = bucket.kv;
    this.#bucket = bucket;
    this.#created = bucket.created;
    this.#lessee = lessee;
    this.#holder = [machine, id, ...(proof === undefined ? [] : [proof])].join('/');
    this.#events = events;
    void this.#follow();
    this.#stopTicking = every(host, bucket.expiryMs / RENEWALS / LOOKS, () => this.#tick());
  }

  /** As LockHolder.acquire. Waits longer where only that can tell whether the holder is dead. */
  async acquire(name: string, waitMs: number): Promise<boolean> {
    const key = keyOf(name);
    const begun = this.#host.now();
    let first: number | undefined;
    while (!this.#ended) {
      const revision = await this.#claim(name, () => this.#kv.create(key, this.#holder));
      if (revision !== undefined) return this.#took(name, revision);
      const entry = await this.ask(() => this.#kv.get(key));
      if (entry === null || entry.operation !== 'PUT') continue;
      if (this.isNear(entry.string())) {
        const own = await this.#claim(name, () =>
          this.#kv.update(key, this.#holder, entry.revision),
        );
        if (own !== undefined) return this.#took(name, own);
        continue;
      }
      first ??= entry.revision;
      const isAlive = entry.revision !== first || (await this.#isAlive(entry.string()));
      if (waitMs <= 0 || (isAlive && this.#host.now() - begun >= waitMs)) return false;
      await sleep(this.#host, RETRY_MS);
    }
    return false;
  }

  /** Gives a lease back. */
  release(name: string): void {
    const revision = this.#held.get(name);
    if (revision === undefined) return;
    this.#held.delete(name);
    void this.#giveBack(name, revision === 0 ? undefined : revision);
  }

  /** Gives all leases back and takes no more. */
  releaseAll(): void {
    this.#ended = true;
    this.#stopTicking();
    for (const name of [...this.#held.keys()].reverse()) this.release(name);
  }

  /** Resolves when the server knows of all that was given back. */
  async close(): Promise<void> {
    this.releaseAll();
    await Promise.all(this.#releases);
    // What it has renewed meanwhile is given back by itself.
    await this.#renewal;
    // The last node to leave deletes the bucket.
    const left = await this.query('').catch(() => undefined);
    this.#stopFollowing();
    if (left?.length === 0) await this.#bucket.stream.deleteIfUnchanged(this.#revisions.shown);
  }

  /** The names of all leases that begin with `prefix`, none older than this call. */
  async query(prefix: string): Promise<string[]> {
    const deadline = this.#host.now() + OUTAGE_MS;
    for (let hasStalled = false; ;) {
      const { skips } = this.#revisions;
      const { messages, last_seq: last } = await this.ask(() => this.#state());
      const recovery = this.#recovery;
      if (recovery !== undefined && !this.#ended) {
        await recovery;
        continue;
      }
      if (messages === 0) break;
      const isReached = await this.#revisions.reached(last, CATCH_UP_TIMEOUT_MS);
      // A lease that was skipped meanwhile may have been renewed after `last`: ask again. So too after
      // a stall, which may have ended because the bucket was replaced.
      if (isReached && this.#revisions.skips === skips && !hasStalled) break;
      hasStalled = !isReached;
      if ((this.#ended && !isReached) || this.#host.now() >= deadline) {
        throw new Error('the NATS server does not deliver the leases: check its JetStream');
      }
      if (!isReached) void this.#bucket.stream.repair();
    }
    return [...this.#seen.keys()].filter(
      (name) => name.startsWith(prefix) && !this.#isSuperseded(name),
    );
  }

  /** Who holds the leases whose names begin with `prefix`, as `query` finds them. */
  async holders(prefix: string): Promise<ReadonlyMap<string, string>> {
    const names = await this.query(prefix);
    return new Map(names.map((name) => [name, this.#seen.get(name)?.holder ?? '']));
  }

  /** Gives back what a dead holder had. Resolves when the server knows of it. */
  async bury(holder: string): Promise<void> {
    if (this.#buried.has(holder)) return;
    this.#buried.set(holder, this.#time);
    // As by a release: whoever sees that the node is dead finds all that it had free.
    const left = [...this.#seen]
      .filter(([, seen]) => seen.holder === holder)
      .sort(([one], [other]) => Number(isLife(one)) - Number(isLife(other)));
    await Promise.all(left.map(([name, { revision }]) => this.#giveBack(name, revision)));
  }

  /** Calls `gone` once nobody holds the lease; a function that ends the watch. */
  watch(name: string, gone: Gone): () => void {
    let watch = this.#watches.get(name);
    if (watch === undefined) {
      this.#watches.set(name, (watch = { callbacks: new Set(), since: this.#time }));
    }
    const { callbacks } = watch;
    callbacks.add(gone);
    return () => {
      callbacks.delete(gone);
      if (callbacks.size === 0) this.#watches.delete(name);
    };
  }

  /** The id of the node with that address; undefined if it is of this machine, or nobody's. */
  nodeAway(ipv4: string): string | undefined {
    return this.#nodes.get(ipv4);
  }

  /** Whether another machine holds the lease. */
  isAway(name: string): boolean {
    const seen = this.#seen.get(name);
    return seen !== undefined && !this.isNear(seen.holder);
  }

  /** Whether a holder is of this machine. */
  isNear(holder: string): boolean {
    return holder.startsWith(`${this.#lessee.machine}/`);
  }

  /** Whether a holder is of this machine's life before it was started again. */
  isFormer(holder: string): boolean {
    const { proof } = this.#lessee;
    return proof !== undefined && !this.isNear(holder) && holder.split('/')[2] === proof;
  }

  /** The connection was lost and is back: what happened meanwhile is asked for. */
  reconnected(): void {
    for (const end of [...this.#questions]) end();
    this.#steadySince = undefined;
    this.#stopFollowing();
    // What was in flight went with the lost connection.
    this.#renewal = undefined;
    this.#renew();
  }

  /** Asks the server; again if the connection was lost meanwhile, or it is just starting. */
  async ask<Answer>(question: () => Promise<Answer>): Promise<Answer> {
    const deadline = this.#host.now() + OUTAGE_MS;
    for (;;) {
      let end: () => void = () => undefined;
      const lost = new Promise<typeof LOST>((resolve) => {
        end = () => resolve(LOST);
      });
      this.#questions.add(end);
      try {
        const answer = await Promise.race([question(), lost]);
        if (answer !== LOST) return answer;
      } catch (error) {
        if (this.#ended || isForbidden(error) || this.#host.now() >= deadline) throw error;
        void this.#bucket.stream.repair();
        await sleep(this.#host, RETRY_MS);
      } finally {
        this.#questions.delete(end);
      }
    }
  }

  /**
   * Writes a lease conditionally. Returns its revision, or undefined if the caller has not got it.
   *
   * An address or a name is read back, because an acknowledgement does not prove that it was free: a
   * server that has lost the bucket's files takes every key for missing, and lets all nodes create it.
   */
  async #claim(name: string, write: () => Promise<number>): Promise<number | undefined> {
    if (!isAddressLock(name)) return this.ask(() => unlessTaken(write));
    for (let attempt = 0; attempt < OUTAGE_MS / RETRY_MS; attempt++) {
      // A running node stops if it finds its lease taken, however briefly, so look before writing.
      await this.ask(() => this.#state());
      while (this.#recovery !== undefined) await this.#recovery;
      const revision = await this.ask(() => unlessTaken(write));
      if (revision === undefined || this.#ended) return revision;
      const [own] = await this.ask(() => Promise.all([this.#ownRevision(name), this.#state()]));
      if (own !== undefined) {
        // oxlint-disable-next-line typescript/no-unnecessary-condition -- `#state` sets it
        if (this.#recovery === undefined) return own;
        // The lease may belong to a running node that has not put it back yet.
        await this.#giveBack(name, own);
        return undefined;
      }
      void this.#bucket.stream.repair();
      await sleep(this.#host, RETRY_MS);
    }
    throw new Error('the NATS server does not store the leases: check its JetStream');
  }

  /** Reads a lease's revision from the server; undefined unless the lease is this holder's. */
  async #ownRevision(name: string): Promise<number | undefined> {
    const entry = await this.#kv.get(keyOf(name));
    const isOwn = entry?.operation === 'PUT' && entry.string() === this.#holder;
    return isOwn ? entry.revision : undefined;
  }

  /**
   * Whether a lease is the `host` entry of a node whose name another node holds. No deletion arrives
   * for a dead node's entry that the server has lost.
   */
  #isSuperseded(name: string): boolean {
    if (!name.startsWith(HOST_PREFIX)) return false;
    const [network = '', , , node = ''] = name.slice(HOST_PREFIX.length).split('/');
    const owner = this.#seen.get(resourceName('name', network, node));
    return owner !== undefined && owner.holder !== this.#seen.get(name)?.holder;
  }

  /** Reads the bucket's state, and starts over if the bucket has been replaced or has lost writes. */
  async #state(): Promise<BucketState> {
    const { shown } = this.#revisions;
    const state = await this.#bucket.state();
    // A concurrent call may have started over already.
    const hasLostWrites = state.last_seq < Math.min(shown, this.#revisions.shown);
    const isReplaced = state.created !== this.#created;
    if (isReplaced || hasLostWrites) {
      // The other nodes are not dead: each gets a full expiry to put its leases back.
      for (const [name, seen] of this.#seen) this.#seen.set(name, { ...seen, revision: 0 });
      // Revisions repeat, so an old one may now be that of another holder's lease.
      for (const name of this.#held.keys()) this.#held.set(name, 0);
      this.#steadySince = undefined;
      this.#revisions.reset();
      this.#stopFollowing();
      this.#renewAt = 0;
      const hasJoined = [...this.#held.keys()].some((name) => name.startsWith(NAME_PREFIX));
      if (!this.#ended && !hasJoined) this.#awaitRecovery(isReplaced);
    }
    this.#created = state.created;
    return state;
  }

  /** Blocks a joining node's queries and claims until running nodes have put their leases back. */
  #awaitRecovery(isReplaced: boolean): void {
    // A bucket that has only lost writes is not marked as recovering.
    const waiting = isReplaced
      ? this.ask(() => this.#bucket.stream.open(true))
      : sleep(this.#host, (1.5 * this.#bucket.expiryMs) / RENEWALS);
    const recovery = waiting.finally(() => {
      if (this.#recovery === recovery) this.#recovery = undefined;
    });
    // The queries report it.
    recovery.catch(() => undefined);
    this.#recovery = recovery;
  }

  /** Frees a lease of that revision, by default this holder's. One that cannot be given back expires. */
  #giveBack(name: string, revision?: number): Promise<void> {
    // The server has lost this one, and the client would delete the key without any condition.
    if (revision === 0) return Promise.resolve();
    const deletion = async (): Promise<void> => {
      const previousSeq = revision ?? (await this.#ownRevision(name));
      if (previousSeq !== undefined) await this.#kv.delete(keyOf(name), { previousSeq });
    };
    const given = this.ask(() => unlessTaken(deletion)).catch(() => undefined);
    this.#releases.push(given);
    return given.then(() => {
      this.#releases = this.#releases.filter((each) => each !== given);
    });
  }

  #took(name: string, revision: number): boolean {
    if (this.#ended) {
      void this.#giveBack(name, revision);
      return false;
    }
    this.#held.set(name, revision);
    this.#revisions.expect(revision);
    return true;
  }

  async #follow(): Promise<void> {
    while (!this.#ended) {
      this.#isLooking = true;
      try {
        await followKeys(
          this.#host,
          this.#bucket,
          (change) => this.#take(change),
          (stop) => (this.#stopFollowing = stop),
        );
      } catch {
        // The server is starting, or cannot be reached.
        await sleep(this.#host, RETRY_MS);
      }
    }
  }

  #take(entry: Change): void {
    const name = nameOf(entry.key);
    const renewed = entry.created.getTime();
    if (renewed > this.#time) {
      this.#time = renewed;
      this.#shownAt = this.#host.now();
      this.#steadySince ??= renewed;
    }
    const seen = this.#seen.get(name);
    if (entry.revision === seen?.revision) {
      // Now its time is the server's own.
      this.#seen.set(name, { ...seen, renewed });
    } else if (entry.revision > (seen?.revision ?? 0)) {
      if (entry.operation === 'PUT') {
        const isNew = seen === undefined;
        const holder = entry.string();
        this.#seen.set(name, { holder, revision: entry.revision, renewed });
        const node = hostOf(name);
        if (node !== undefined && this.isAway(name)) this.#nodes.set(node.address, node.id);
        if (isNew && holder !== this.#holder) this.#events.appeared(name, holder);
        // Its last words were under way.
        if (this.#buried.has(holder)) void this.#giveBack(name, entry.revision);
      } else {
        this.#forget(name, false);
      }
    }
    if (entry.isUpdate) this.#isLooking = false;
    this.#revisions.show(entry.revision);
  }

  #forget(name: string, isSilent: boolean): void {
    this.#seen.delete(name);
    const node = hostOf(name);
    if (node !== undefined && this.#nodes.get(node.address) === node.id) {
      this.#nodes.delete(node.address);
    }
    const callbacks = this.#watches.get(name)?.callbacks ?? [];
    this.#watches.delete(name);
    for (const gone of callbacks) gone(isSilent);
  }

  /** Whether a holder says that it is alive. Its renewals do, too, but not that soon. */
  async #isAlive(holder: string): Promise<boolean> {
    for (const [name, seen] of this.#seen) {
      if (seen.holder === holder && isLife(name)) return this.#events.isAlive(name);
    }
    return false;
  }

  #tick(): void {
    if (this.#revisions.isStalled()) this.#stopFollowing();
    else if (!this.#isLooking) this.#forgetSilent();
    const now = this.#host.now();
    // Where nobody else shows the server's time, a renewal does.
    const time = this.#time + now - this.#shownAt;
    if (now >= this.#renewAt || this.#isAnyOver(time)) this.#renew();
  }

  /** Begins a round of renewals, unless one is under way. */
  #renew(): void {
    if (this.#renewal !== undefined) return;
    this.#renewAt = this.#host.now() + this.#bucket.expiryMs / RENEWALS;
    const renewal = this.#renewAll().then(() => {
      if (this.#renewal === renewal) this.#renewal = undefined;
    });
    this.#renewal = renewal;
  }

  /** Renews what is held. What fails for want of a connection is tried again in time. */
  async #renewAll(): Promise<void> {
    const results = await Promise.allSettled(
      [...this.#held].map(([name, revision]) => this.#renewOne(name, revision)),
    );
    if (this.#ended) return;
    if (results.some(({ status }) => status === 'rejected')) {
      this.#renewAt = 0;
      void this.#bucket.stream.repair();
    } else if (++this.#rounds % MAINTENANCE_ROUNDS === 0) {
      void this.#bucket.stream.maintain();
    }
  }

  /** Whether something that was renewed at `since` has expired at `time`, both by the server's clock. */
  #isOver(since: number, time: number): boolean {
    return time - Math.max(since, this.#steadySince ?? Infinity) > this.#bucket.expiryMs;
  }

  #isAnyOver(time: number): boolean {
    for (const { renewed } of this.#seen.values()) if (this.#isOver(renewed, time)) return true;
    return false;
  }

  /** Forgets what others have not renewed. */
  #forgetSilent(): void {
    for (const [name, { renewed }] of [...this.#seen]) {
      if (this.#isOver(renewed, this.#time)) this.#forget(name, true);
    }
    for (const [name, { since }] of [...this.#watches]) {
      if (!this.#seen.has(name) && this.#isOver(since, this.#time)) this.#forget(name, true);
    }
    for (const [holder, since] of [...this.#buried]) {
      if (this.#isOver(since, this.#time)) this.#buried.delete(holder);
    }
  }

  async #renewOne(name: string, revision: number): Promise<void> {
    const key = keyOf(name);
    let renewed =
      revision === 0
        ? undefined
        : await unlessTaken(() => this.#kv.update(key, this.#holder, revision));
    if (renewed === undefined) {
      if (!this.#held.has(name)) return;
      const entry: KvEntry | null = await this.#kv.get(key);
      if (entry?.operation === 'PUT' && entry.string() !== this.#holder) {
        if (this.#held.delete(name)) this.#events.lost(name);
        return;
      }
      if (entry?.operation === 'PUT') {
        // Renewed before, and the answer was lost.
        renewed = entry.revision;
      } else {
        await this.#state();
        renewed = await unlessTaken(() => this.#kv.create(key, this.#holder));
        if (renewed !== undefined) this.#events.restored();
      }
    }
    if (renewed === undefined) return;
    this.#revisions.expect(renewed);
    if (this.#held.has(name)) this.#held.set(name, renewed);
    else await this.#giveBack(name, renewed);
  }
}

/** Whether the server lets this user not do that. */
function isForbidden(error: unknown): boolean {
  return error instanceof Error && error.cause instanceof errors.PermissionViolationError;
}

/** The result of a write; undefined if the key had another revision than expected. */
async function unlessTaken<Result>(write: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await write();
  } catch (error) {
    const { StreamWrongLastSequence, StreamWrongLastSequenceUnknown } = JetStreamApiCodes;
    const taken: readonly number[] = [StreamWrongLastSequence, StreamWrongLastSequenceUnknown];
    if (error instanceof JetStreamApiError && taken.includes(error.code)) return undefined;
    throw error;
  }
}

/** Keys have no percent signs. */
function keyOf(name: string): string {
  return name.replaceAll('%', '=');
}

function nameOf(key: string): string {
  return key.replaceAll('=', '%');
}

/** Whether a lock stands for the life of a node. */
function isLife(name: string): boolean {
  return name.startsWith(resourceName('live'));
}

/** The node that an entry `backtab/1/host/NETWORK/ID/IPV4/NAME` tells of. */
function hostOf(name: string): { readonly id: string; readonly address: string } | undefined {
  const [, , kind, , id = '', address = ''] = name.split('/');
  return kind === 'host' ? { id, address } : undefined;
}
