import type { Cancel, Clock } from '../../host/clock.ts';
import type { Outbox } from '../carrier/outbox.ts';
import type { Wire } from './connection.ts';

/** Holds back what a connection sends, and keeps its order. Acknowledgements and resets are not delayed. */
export class DelayedWire implements Wire {
  readonly immediate = false;
  /** The delay of what is sent from now on. */
  delayMs = 0;
  readonly #clock: Clock;
  readonly #wire: Wire;
  readonly #queue: { readonly dueMs: number; readonly send: () => void }[] = [];
  #cancel: Cancel | undefined;

  constructor(clock: Clock, wire: Wire) {
    this.#clock = clock;
    this.#wire = wire;
  }

  data(offset: number, bytes: Uint8Array): void {
    const copy = bytes.slice();
    this.#hold(() => this.#wire.data(offset, copy));
  }

  dataFrom(offset: number, outbox: Outbox, length: number): void {
    const bytes = new Uint8Array(length);
    outbox.take(bytes);
    this.#hold(() => this.#wire.data(offset, bytes));
  }

  fin(offset: number): void {
    this.#hold(() => this.#wire.fin(offset));
  }

  ack(received: number, limit: number, fin: boolean): void {
    this.#wire.ack(received, limit, fin);
  }

  ping(wide: boolean): void {
    this.#wire.ping(wide);
  }

  reset(): void {
    this.#wire.reset();
  }

  close(): void {
    this.#cancel?.();
    this.#queue.length = 0;
    this.#wire.close();
  }

  #hold(send: () => void): void {
    this.#queue.push({ dueMs: this.#clock.now() + this.delayMs, send });
    if (this.#queue.length === 1) this.#sendDue();
  }

  #sendDue(): void {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const leftMs = next.dueMs - this.#clock.now();
      if (leftMs > 0) {
        this.#cancel = this.#clock.after(Math.ceil(leftMs), () => this.#sendDue());
        return;
      }
      this.#queue.shift();
      next.send();
    }
  }
}
