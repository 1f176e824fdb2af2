import type { LockHolder } from '../host/locks.ts';
import type { FromWorker } from '../common/protocol.ts';

/**
 * Locks that the page holds for its worker: taking and releasing is asked of the page, looking is
 * done from here, since every context of the origin sees the same locks.
 */
export class RemoteLocks implements LockHolder {
  readonly #post: (message: FromWorker) => void;
  readonly #observer: LockHolder;
  readonly #pending = new Map<number, (held: boolean) => void>();
  #nextId = 0;
  #hasEnded = false;

  /**
   * @param post - sends a message to the page
   * @param observer - a holder of this context, used only to query and watch
   */
  constructor(post: (message: FromWorker) => void, observer: LockHolder) {
    this.#post = post;
    this.#observer = observer;
  }

  acquire(name: string, waitMs: number): Promise<boolean> {
    if (this.#hasEnded) return Promise.resolve(false);
    const id = this.#nextId++;
    return new Promise((resolve) => {
      this.#pending.set(id, resolve);
      this.#post({ type: 'lock-acquire', id, name, waitMs });
    });
  }

  /** Takes the page's answer to the request `id`. */
  settle(id: number, held: boolean): void {
    this.#pending.get(id)?.(held);
    this.#pending.delete(id);
  }

  release(name: string): void {
    this.#post({ type: 'lock-release', name });
  }

  releaseAll(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#post({ type: 'lock-release-all' });
    for (const id of this.#pending.keys()) this.settle(id, false);
  }

  query(prefix: string): Promise<string[]> {
    return this.#observer.query(prefix);
  }

  watch(name: string, gone: () => void): () => void {
    return this.#observer.watch(name, gone);
  }
}
