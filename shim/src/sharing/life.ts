import type { LockHolder } from '../host/locks.ts';
import { randomId } from '../host/random.ts';
import { digestOf } from './identity.ts';
import type { Runtime, Service } from './service.ts';

const HAS_DISKS = 'temporary-disks';

/**
 * What a tab remembers of a service, from its first start until no tab has a handle. It keeps that in the names of
 * locks, which other tabs can read even while this one is frozen, and which vanish with the last tab.
 */
export class Life {
  /** Empty until this tab has run the service or heard from it. */
  id = '';
  readonly notes = new Set<string>();
  /** Resolves when other tabs can see all notes. */
  held: Promise<unknown> = Promise.resolve();
  readonly #runtime: Runtime;
  readonly #network: string;
  readonly #lockPrefix: string;
  readonly #diskPrefix: string;
  #locks: LockHolder | undefined;
  #holder = '';

  constructor(runtime: Runtime, { lock, network }: Pick<Service<unknown>, 'lock' | 'network'>) {
    this.#runtime = runtime;
    this.#network = network;
    this.#lockPrefix = `${lock}/life/`;
    this.#diskPrefix = `shared-tmp-${digestOf(lock)}-`;
  }

  /** Takes part in a life, and adds notes to it. */
  adopt(id: string, notes: readonly string[]): void {
    const { host } = this.#runtime.platform;
    if (id !== this.id) {
      this.release();
      this.notes.clear();
      this.id = id;
    }
    const missing = new Set(
      this.#locks ? notes.filter((note) => !this.notes.has(note)) : ['', ...this.notes, ...notes],
    );
    if (this.#locks === undefined) [this.#locks, this.#holder] = [host.locks(), randomId(host)];
    for (const note of missing) {
      this.notes.add(note);
      const acquired = this.#locks.acquire(`${this.#lockPrefix}${id}/${note}/${this.#holder}`, 0);
      this.held = this.held.then(() => acquired);
    }
  }

  /** Continues the life that other tabs or this one know, or else begins one. Only the tab with the turn calls it. */
  async resume(signal: AbortSignal): Promise<void> {
    const others = await this.#others();
    const id =
      (others.find((each) => each.id === this.id) ?? others[0])?.id ?? (await this.#ownOrNew());
    signal.throwIfAborted();
    this.adopt(
      id,
      others.flatMap((each) => (each.id === id ? each.note : [])),
    );
  }

  /** The name of a node's temporary disk. */
  diskOf(node: string): string {
    this.adopt(this.id, [HAS_DISKS]);
    return `${this.#diskPrefix}${this.id}-${digestOf(node)}`;
  }

  /** Whether another tab takes part. */
  async hasOthers(): Promise<boolean> {
    return (await this.#others()).length > 0;
  }

  /** Deletes the temporary disks, unless another tab needs them. Only the tab with the turn calls it. */
  async finish(): Promise<void> {
    if (this.notes.has(HAS_DISKS) && !(await this.hasOthers()))
      await this.#delete(await this.#disks());
  }

  /** Releases the locks, and keeps the memory. */
  release(): void {
    this.#locks?.releaseAll();
    this.#locks = undefined;
  }

  async #ownOrNew(): Promise<string> {
    if (this.#locks !== undefined) return this.id;
    const disks = await this.#disks();
    // Another life may have come and gone while this page was in the back/forward cache.
    const isIntact = !this.notes.has(HAS_DISKS) || disks.some((name) => name.includes(this.id));
    if (this.id !== '' && isIntact) return this.id;
    await this.#delete(disks);
    return randomId(this.#runtime.platform.host).slice(0, 16);
  }

  async #others(): Promise<{ id: string; note: string }[]> {
    const names = await this.#runtime.platform.host.locks().query(this.#lockPrefix);
    return names.flatMap((name) => {
      const [id = '', note = '', holder] = name.slice(this.#lockPrefix.length).split('/');
      return holder === this.#holder ? [] : { id, note };
    });
  }

  async #disks(): Promise<string[]> {
    const { platform } = this.#runtime;
    const names = platform.hasTabs ? await platform.disks().names() : [];
    return names.filter((name) => name.startsWith(`${this.#network}/${this.#diskPrefix}`));
  }

  /** The next life deletes what this call cannot. */
  async #delete(disks: readonly string[]): Promise<void> {
    await Promise.allSettled(disks.map((name) => this.#runtime.deleteDisk(name)));
  }
}
