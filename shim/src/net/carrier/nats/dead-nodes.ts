import { resourceName } from '../../directory/directory.ts';
import type { LockHolder } from '../../../host/locks.ts';
import type { Leases } from './leases.ts';

/**
 * Gives back what dead nodes of this machine held, which would else last until it expires: nobody else
 * knows that they are dead, and not only cut off.
 */
export class DeadNodes {
  readonly #leases: Leases;
  readonly #locks: LockHolder;
  readonly #prefix: string;
  readonly #isCutOff: (node: string) => Promise<boolean>;
  readonly #watches = new Map<string, () => void>();
  #isClosed = false;

  /**
   * @param locks - those of this machine
   * @param isCutOff - whether a node has no connection to the server
   */
  constructor(
    leases: Leases,
    locks: LockHolder,
    network: string,
    isCutOff: (node: string) => Promise<boolean>,
  ) {
    this.#leases = leases;
    this.#locks = locks;
    this.#prefix = resourceName('live', network, '');
    this.#isCutOff = isCutOff;
  }

  /** Gives back what is left of nodes that died before this one began. */
  async bury(): Promise<void> {
    const holders = await this.#leases.holders(this.#prefix);
    // Asked for later: whoever has a lease had the lock before.
    const alive = new Set(await this.#locks.query(this.#prefix));
    const near = [...holders].filter(
      ([name, holder]) => this.#leases.isNear(holder) && !alive.has(name),
    );
    const former = [...holders].filter(([, holder]) => this.#leases.isFormer(holder));
    const cutOff = await Promise.all(
      former.map(([name]) => this.#isCutOff(name.slice(this.#prefix.length))),
    );
    // If one is still there, this machine is a copy, and the others may only have lost their line.
    const dead = cutOff.every(Boolean) ? [...near, ...former] : near;
    await Promise.all(dead.map(([, holder]) => this.#leases.bury(holder)));
  }

  /** A lease has been seen: if it is the life of another node of this machine, waits for its end. */
  appeared(name: string, holder: string): void {
    if (this.#isClosed || !name.startsWith(this.#prefix) || !this.#leases.isNear(holder)) return;
    this.#watches.get(name)?.();
    const unwatch = this.#locks.watch(name, () => {
      this.#watches.delete(name);
      void this.#leases.bury(holder);
    });
    this.#watches.set(name, unwatch);
  }

  close(): void {
    this.#isClosed = true;
    for (const unwatch of this.#watches.values()) unwatch();
  }
}
