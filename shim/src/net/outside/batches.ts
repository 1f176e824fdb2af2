/**
 * Joins the packets of one turn of the event loop into one message. A WebSocket message costs a browser
 * far more than the few bytes that a request or an answer usually has.
 */

/** A batch leaves without waiting for the end of the turn once it has this many bytes. */
const FULL_BATCH = 128 * 1024;

/** For so many turns after one with several packets the next may have several, too. */
const BUSY_TURNS = 8;

const LENGTH_SIZE = 4;

/**
 * Sends packets in their order. While turns have one each, it leaves within the call.
 *
 * @internal
 */
export class Batcher {
  readonly #header: Uint8Array;
  readonly #send: (message: Uint8Array<ArrayBuffer>) => void;
  readonly #atTurnEnd: (end: () => void) => void;
  #packets: Uint8Array<ArrayBuffer>[] = [];
  #size = 0;
  /** Packets added in this turn, and for how many more turns several are expected. */
  #added = 0;
  #busyTurns = 0;

  /**
   * @param header - begins each batch; each packet follows its length (u32, little-endian)
   * @param atTurnEnd - runs its argument when no more packets are to be expected without waiting
   */
  constructor(
    header: Uint8Array,
    send: (message: Uint8Array<ArrayBuffer>) => void,
    atTurnEnd: (end: () => void) => void,
  ) {
    this.#header = header;
    this.#send = send;
    this.#atTurnEnd = atTurnEnd;
  }

  add(packet: Uint8Array<ArrayBuffer>): void {
    if (this.#added++ === 0) {
      this.#atTurnEnd(this.#endTurn);
      if (this.#busyTurns === 0) {
        this.#send(packet);
        return;
      }
    }
    this.#packets.push(packet);
    this.#size += LENGTH_SIZE + packet.length;
    if (this.#size >= FULL_BATCH) this.flush();
  }

  /** Sends the packets that wait. */
  flush(): void {
    const packets = this.#packets;
    const [first] = packets;
    if (first === undefined) return;
    const message = packets.length === 1 ? first : this.#join(packets);
    this.#packets = [];
    this.#size = 0;
    this.#send(message);
  }

  #join(packets: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
    const batch = new Uint8Array(this.#header.length + this.#size);
    const view = new DataView(batch.buffer);
    batch.set(this.#header);
    let at = this.#header.length;
    for (const packet of packets) {
      view.setUint32(at, packet.length, true);
      batch.set(packet, at + LENGTH_SIZE);
      at += LENGTH_SIZE + packet.length;
    }
    return batch;
  }

  readonly #endTurn = (): void => {
    this.#busyTurns = this.#added > 1 ? BUSY_TURNS : Math.max(0, this.#busyTurns - 1);
    this.#added = 0;
    this.flush();
  };
}

/**
 * The packets in what follows a batch's header; undefined if their lengths do not add up.
 *
 * @internal
 */
export function splitBatch<Buffer extends ArrayBufferLike>(
  payload: Uint8Array<Buffer>,
): Uint8Array<Buffer>[] | undefined {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const packets: Uint8Array<Buffer>[] = [];
  let at = 0;
  while (at + LENGTH_SIZE <= payload.length) {
    const end = at + LENGTH_SIZE + view.getUint32(at, true);
    packets.push(payload.subarray(at + LENGTH_SIZE, end));
    at = end;
  }
  return at === payload.length ? packets : undefined;
}
