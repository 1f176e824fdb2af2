/**
 * Joins the frames of one turn of the event loop into one message. A WebSocket message costs a browser
 * far more than the few bytes that a request of a published port usually has.
 */

/** A batch leaves without waiting for the end of the turn once it has this many bytes. */
const fullBatch = 128 * 1024;

const lengthSize = 4;

/** Returns what runs `end` after the tasks that are queued. A browser's timers would add 4 ms. */
function turnEnder(end: () => void): () => void {
  if (typeof setImmediate === 'function') return () => void setImmediate(end);
  const channel = new MessageChannel();
  channel.port1.onmessage = end;
  return () => channel.port2.postMessage(0);
}

/** Sends frames in their order: the first of a turn immediately, and the others together after it. */
export class FrameBatcher {
  readonly #header: Uint8Array;
  readonly #send: (message: Uint8Array) => void;
  readonly #awaitTurn = turnEnder(() => this.#endTurn());
  #frames: Uint8Array[] = [];
  #size = 0;
  #inTurn = false;

  /** @param header - begins each batch; each frame follows its length (u32, little-endian) */
  constructor(header: Uint8Array, send: (message: Uint8Array) => void) {
    this.#header = header;
    this.#send = send;
  }

  add(frame: Uint8Array): void {
    if (!this.#inTurn) {
      this.#inTurn = true;
      this.#awaitTurn();
      this.#send(frame);
      return;
    }
    this.#frames.push(frame);
    this.#size += lengthSize + frame.length;
    if (this.#size >= fullBatch) this.flush();
  }

  /** Sends the frames that wait. */
  flush(): void {
    if (this.#frames.length === 0) return;
    const batch = new Uint8Array(this.#header.length + this.#size);
    const view = new DataView(batch.buffer);
    batch.set(this.#header);
    let at = this.#header.length;
    for (const frame of this.#frames) {
      view.setUint32(at, frame.length, true);
      batch.set(frame, at + lengthSize);
      at += lengthSize + frame.length;
    }
    this.#frames = [];
    this.#size = 0;
    this.#send(batch);
  }

  #endTurn(): void {
    // While frames keep coming, each turn ends with a batch.
    this.#inTurn = this.#frames.length > 0;
    if (this.#inTurn) this.#awaitTurn();
    this.flush();
  }
}

/** The frames in what follows a batch's header; undefined if their lengths do not add up. */
export function splitBatch(payload: Uint8Array): Uint8Array[] | undefined {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const frames: Uint8Array[] = [];
  let at = 0;
  while (at + lengthSize <= payload.length) {
    const end = at + lengthSize + view.getUint32(at, true);
    frames.push(payload.subarray(at + lengthSize, end));
    at = end;
  }
  return at === payload.length ? frames : undefined;
}
