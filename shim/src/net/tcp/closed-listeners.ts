import { formatSocketAddress, type SocketAddress } from '../address.ts';
import type { Clock } from '../../host/clock.ts';
import type { Directory } from '../directory/directory.ts';

/**
 * How long a closed listener stays in the directory, in milliseconds: waiting clients look every
 * second. The timer cannot fire while the program computes, which is when the entry is needed.
 */
const KEEP_MS = 3000;

/** The most connections that an entry names: it must fit into the subject of a NATS message. */
const MOST_TOKENS = 256;

/**
 * A node's directory entries for listeners that have just closed. A node whose program computes cannot
 * refuse a request. From the entry, a waiting client learns that its request was not among those taken.
 */
export class ClosedListeners {
  readonly #clock: Clock;
  /** The functions that remove the entries, by address. */
  readonly #entries = new Map<string, () => void>();
  #isEnded = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @param tokens - the connections that the listener took and whose clients may not know it yet */
  add(directory: Directory, address: SocketAddress, tokens: readonly string[]): void {
    const key = formatSocketAddress(address);
    if (this.#isEnded || this.#entries.has(key) || tokens.length > MOST_TOKENS) return;
    const withdraw = directory.announceClosed(address, tokens);
    const cancel = this.#clock.after(KEEP_MS, () => this.remove(address));
    this.#entries.set(key, () => {
      cancel();
      withdraw();
    });
  }

  /** Removes the entry of an address, if there is one. */
  remove(address: SocketAddress): void {
    const key = formatSocketAddress(address);
    this.#entries.get(key)?.();
    this.#entries.delete(key);
  }

  /** Removes all entries and adds no more: the node is leaving. */
  end(): void {
    this.#isEnded = true;
    for (const remove of this.#entries.values()) remove();
    this.#entries.clear();
  }
}
