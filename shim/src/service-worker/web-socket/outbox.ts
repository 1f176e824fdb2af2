import type { Host } from '../../host/host.ts';
import { NetError } from '../../net/errors.ts';
import type { Connection } from '../../net/tcp/connection.ts';
import { encodeFrame, opcodes } from './frames.ts';

/** A frame that waits for its turn. */
interface Entry {
  /** What is left to send. It is missing while a blob is being read. */
  bytes?: Uint8Array;
  readonly onsent?: () => void;
}

/** Sends frames in order. They leave within the call if there is room, so a page can send while it unloads. */
export class Outbox {
  readonly #host: Host;
  readonly #tcp: Connection;
  readonly #queue: Entry[] = [];
  /** The frame that the connection has taken a part of. */
  #current: Entry | undefined;
  /** The answer to the latest ping, which overtakes the queue (RFC 6455, section 5.5.3). */
  #pong: Entry | undefined;
  #isWaiting = false;
  /**
   * Stays set if the browser aborts the script within a write, as Firefox does when a closed tab's process ends.
   * Later listeners still run. How much has left is then unknown, so nothing more may follow.
   */
  #isWriting = false;
  #isEnded = false;

  constructor(host: Host, tcp: Connection) {
    this.#host = host;
    this.#tcp = tcp;
  }

  /** Queues a message. Rejects if it is a blob that cannot be read. */
  async send(opcode: number, payload: Uint8Array | Blob, onsent: () => void): Promise<void> {
    if (this.#isEnded) return;
    const entry: Entry = { onsent };
    this.#queue.push(entry);
    // Chrome 137 has no `Blob.bytes`.
    const bytes = payload instanceof Blob ? new Uint8Array(await payload.arrayBuffer()) : payload;
    entry.bytes = this.#encode(opcode, bytes);
    this.#pump();
  }

  /** Answers a ping. */
  pong(payload: Uint8Array): void {
    if (this.#isEnded && this.#queue.length === 0) return;
    this.#pong = { bytes: this.#encode(opcodes.pong, payload) };
    this.#pump();
  }

  /** Queues the Close frame, unless there has been one. Nothing follows it. */
  close(payload: Uint8Array, onsent: () => void = () => undefined): void {
    if (!this.#isEnded) this.#queue.push({ bytes: this.#encode(opcodes.close, payload), onsent });
    this.#isEnded = true;
    this.#pump();
  }

  /** Drops the messages that have not begun to leave. */
  discard(): void {
    this.#queue.splice(0, this.#queue.length - Number(this.#isEnded));
  }

  #encode(opcode: number, payload: Uint8Array): Uint8Array {
    return encodeFrame(opcode, payload, this.#host.fillRandom(new Uint8Array(4)));
  }

  #next(): Entry | undefined {
    const pong = this.#pong;
    this.#pong = undefined;
    return pong ?? (this.#queue[0]?.bytes && this.#queue.shift());
  }

  #pump(): void {
    if (this.#isWaiting || this.#isWriting) return;
    try {
      for (;;) {
        const entry = (this.#current ??= this.#next());
        if (entry?.bytes === undefined) return;
        const room = this.#tcp.sendable();
        if (room === 0) break;
        this.#isWriting = true;
        this.#tcp.send(entry.bytes.subarray(0, room));
        entry.bytes = entry.bytes.subarray(room);
        this.#isWriting = false;
        if (entry.bytes.length > 0) continue;
        this.#current = undefined;
        entry.onsent?.();
      }
      this.#waitForRoom();
    } catch (error) {
      // The reader reports a lost connection, after what has arrived before.
      if (!(error instanceof NetError)) throw error;
    }
  }

  #waitForRoom(): void {
    this.#isWaiting = true;
    this.#tcp.writable.watch(() =>
      queueMicrotask(() => {
        this.#isWaiting = false;
        this.#pump();
      }),
    );
  }
}
