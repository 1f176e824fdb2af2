import { DiskError } from '../error.ts';
import { nameInOrigin } from './names.ts';

/** How long a store waits for another owner to end by default, in milliseconds. */
export const OWNER_WAIT_MS = 5000;

/** How {@link Ownership} is taken. */
export interface OwnershipOptions {
  /**
   * Milliseconds to wait for another owner to end; 5,000 by default. Chromium takes 2,000 to end a busy
   * worker, and a busy machine longer.
   */
  readonly waitMs?: number | undefined;
  /** The browser's, unless given. */
  readonly locks?: Pick<LockManager, 'request' | 'query'> | undefined;
  /** Who takes it, for the message to whoever wants the disk meanwhile. */
  readonly owner?: string | undefined;
}

/** What the name of the lock begins with that says who owns a disk; the owner's name follows. */
function ownerPrefix(disk: string): string {
  return `backtab/1/disk-owner/${encodeURIComponent(disk)}/`;
}

/**
 * Who has a disk: undefined if nobody does. The name is '' while an owner has not said it yet.
 *
 * @param disk - the disk's full name
 */
export async function ownerOf(
  disk: string,
  locks: Pick<LockManager, 'query'> = navigator.locks,
): Promise<string | undefined> {
  const { held = [] } = await locks.query();
  const names = held.map(({ name = '' }) => name);
  if (!names.includes(nameInOrigin(disk))) return undefined;
  const prefix = ownerPrefix(disk);
  const label = names.find((name) => name.startsWith(prefix)) ?? prefix;
  return decodeURIComponent(label.slice(prefix.length));
}

/**
 * That a disk is one context's own: a Web Lock of the disk's name, held from `take` to `release`, or
 * until the worker ends.
 */
export class Ownership {
  readonly #disk: string;
  readonly #waitMs: number;
  readonly #locks: Pick<LockManager, 'request' | 'query'>;
  readonly #owner: string;
  readonly #stolen: () => void;
  #release: (() => void) | undefined;

  /**
   * @param disk - the disk's full name
   * @param stolen - called when another context has taken it by force
   */
  constructor(disk: string, options: OwnershipOptions, stolen: () => void) {
    this.#disk = disk;
    this.#waitMs = options.waitMs ?? OWNER_WAIT_MS;
    this.#locks = options.locks ?? navigator.locks;
    this.#owner = options.owner ?? '';
    this.#stolen = stolen;
  }

  /** @throws DiskError EBUSY when another owner keeps the disk for longer than this one waits. */
  take(cancel?: AbortSignal): Promise<undefined> {
    const name = nameInOrigin(this.#disk);
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    // Not AbortSignal.any, through which Firefox's copy of the request would keep the node alive.
    const request = new AbortController();
    const { signal } = request;
    const timeout = AbortSignal.timeout(this.#waitMs);
    const abort = (): void => request.abort(timeout.reason);
    if (cancel?.aborted === true) abort();
    for (const source of [timeout, cancel]) source?.addEventListener('abort', abort);
    const granted = Promise.withResolvers<boolean>();
    const released = Promise.withResolvers<undefined>();
    const hold = holding(granted.resolve, released.promise);
    const held = this.#locks.request(name, { signal }, hold);
    void granted.promise.then((isGranted) => {
      for (const source of [timeout, cancel]) source?.removeEventListener('abort', abort);
      if (!isGranted) return;
      this.#release = () => released.resolve(undefined);
      // Nothing waits for the label: it only tells others whom to ask for the disk.
      const label = ownerPrefix(this.#disk) + encodeURIComponent(this.#owner);
      if (this.#owner !== '') this.#locks.request(label, hold).catch(() => undefined);
      resolve(undefined);
    });
    held.catch(async (error: unknown) => {
      granted.resolve(false);
      if (this.#release !== undefined) {
        // Granted before, so this is the end of the lock, not of the request.
        this.#stolen();
        return;
      }
      const timedOut = error instanceof DOMException && error.name === 'TimeoutError';
      reject(
        timedOut
          ? inUse(this.#disk, await ownerOf(this.#disk, this.#locks).catch(() => undefined))
          : new DiskError(
              'EIO',
              `disk "${this.#disk}": its Web Lock cannot be acquired (${String(error)})`,
            ),
      );
    });
    return promise;
  }

  release(): void {
    this.#release?.();
    this.#release = undefined;
  }
}

/** Firefox keeps a lock's callback after its release, so this one must not refer to the store. */
function holding(grant: (isGranted: true) => void, released: Promise<void>): () => Promise<void> {
  return () => {
    grant(true);
    return released;
  };
}

/** The error of whoever wants a disk that another has. */
export function inUse(disk: string, owner = ''): DiskError {
  const who = owner === '' ? 'another node' : owner;
  return new DiskError(
    'EBUSY',
    `disk "${disk}" is in use by ${who}: stop it first, or use another disk`,
  );
}
