import { FLOW_WINDOW } from '../../../shim/src/nodejs/gateway.ts';

/** Counts what a client may have under way to the server in one stream, as its protocol counts it. */
export interface Credits {
  /** What the server has taken without the client being told. */
  readonly untold: number;
  received(): void;
  /**
   * The server has taken a packet.
   *
   * @returns the number to tell the client now, if any
   */
  taken(bytes: number): number | undefined;
}

/** With the extension FLOW: how many more bytes the client may send. */
export class ByteCredits implements Credits {
  untold = 0;

  received(): void {
    // The bytes are counted when the server takes them.
  }

  taken(bytes: number): number | undefined {
    this.untold += bytes;
    if (this.untold < FLOW_WINDOW / 4) return undefined;
    const told = this.untold;
    this.untold = 0;
    return told;
  }
}

/** Plain Wisp: for how many packets there is room. What is under way meanwhile comes on top. */
export class PacketCredits implements Credits {
  static readonly window = 32;
  #waiting = 0;
  untold = 0;

  received(): void {
    this.#waiting++;
  }

  taken(): number | undefined {
    this.#waiting--;
    this.untold++;
    if (this.untold < PacketCredits.window / 4) return undefined;
    this.untold = 0;
    return Math.max(0, PacketCredits.window - this.#waiting);
  }
}
