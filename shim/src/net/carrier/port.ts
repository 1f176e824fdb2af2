import type { Carrier, Channel } from './carrier.ts';

/** Brings the two ends of a channel together when both are in its reach. */
export interface PortBroker {
  /**
   * Asks for a port to the other end of a channel.
   *
   * @param granted - called once, when the other end has asked too; never, if it does not
   * @returns what withdraws the request
   */
  request(channel: string, granted: (port: MessagePort) => void): () => void;
}

/**
 * Frames over a base carrier until the broker has a port for both ends of a channel, and over that
 * port from then on: there they are moved, not copied. An end asks for the port with the first frame that
 * it sends or receives, because most connections use a trunk and never their own channel.
 *
 * Each end says on the base, by an empty frame, that its next frames come by the port. What comes by
 * the port before that waits, so the order stays as it was posted. An end says so only once something
 * has come from the other on both ways. Browsers join a channel a moment after they are told to, while
 * a port can be there at once, and an empty frame that nobody hears would hold up the others for ever.
 * And a port gets lost with the page that was to pass it on; so each end begins it with an empty frame.
 */
export class PortCarrier implements Carrier {
  readonly #base: Carrier;
  readonly #broker: PortBroker;
  readonly #hasTwoEnds: (name: string) => boolean;

  /** @param hasTwoEnds - says by its name whether a channel is between two ends; others stay on the base */
  constructor(base: Carrier, broker: PortBroker, hasTwoEnds: (name: string) => boolean) {
    this.#base = base;
    this.#broker = broker;
    this.#hasTwoEnds = hasTwoEnds;
  }

  queuesWithoutLimit(host: number): boolean {
    return this.#base.queuesWithoutLimit?.(host) === true;
  }

  open(name: string, receive: (message: unknown) => void): Channel {
    return this.#hasTwoEnds(name)
      ? new PortChannel(this.#base, this.#broker, name, receive)
      : this.#base.open(name, receive);
  }
}

class PortChannel implements Channel {
  readonly #base: Channel;
  readonly #receive: (message: unknown) => void;
  readonly #request: () => () => void;
  /** Undefined until a port is asked for. */
  #withdraw: (() => void) | undefined;
  /** By which frames are sent, once the other end is known to hear the base. */
  #port: MessagePort | undefined;
  /** The port before that. */
  #granted: MessagePort | undefined;
  #isHeard = false;
  /** Whether the other end has its port. */
  #isConnected = false;
  /** What has come by the port before the last frame of the base; undefined after that one. */
  #early: unknown[] | undefined = [];
  #open = true;

  constructor(
    base: Carrier,
    broker: PortBroker,
    name: string,
    receive: (message: unknown) => void,
  ) {
    this.#receive = receive;
    this.#base = base.open(name, (message) => {
      this.#isHeard = true;
      this.#withdraw ??= this.#request();
      this.#switch();
      if (isEmpty(message)) this.#baseEnded();
      else receive(message);
    });
    this.#request = () => broker.request(name, (port) => this.#take(port));
  }

  post(frame: ArrayBuffer): void {
    if (this.#port !== undefined) {
      this.#port.postMessage(frame, [frame]);
      return;
    }
    this.#base.post(frame);
    if (this.#open) this.#withdraw ??= this.#request();
  }

  close(): void {
    this.#open = false;
    this.#withdraw?.();
    this.#base.close();
    this.#port?.close();
    this.#granted?.close();
  }

  #take(port: MessagePort): void {
    if (!this.#open) {
      port.close();
      return;
    }
    port.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (!this.#open) return;
      if (isEmpty(data)) {
        this.#isConnected = true;
        this.#switch();
      } else if (this.#early === undefined) {
        this.#receive(data);
      } else {
        this.#early.push(data);
      }
    };
    this.#granted = port;
    port.postMessage(new ArrayBuffer(0));
  }

  /** Sends by the port from now on, if there is one and the other end will learn of it. */
  #switch(): void {
    if (this.#granted === undefined || !this.#isHeard || !this.#isConnected) return;
    this.#base.post(new ArrayBuffer(0));
    this.#port = this.#granted;
    this.#granted = undefined;
  }

  #baseEnded(): void {
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const message of early) if (this.#open) this.#receive(message);
  }
}

function isEmpty(message: unknown): boolean {
  return message instanceof ArrayBuffer && message.byteLength === 0;
}

/** A broker for all who can call it. */
export class PortExchange implements PortBroker {
  /** The requests that wait for the other end, by channel. */
  readonly #waiting = new Map<string, (port: MessagePort) => void>();

  request(channel: string, granted: (port: MessagePort) => void): () => void {
    const other = this.#waiting.get(channel);
    if (other === undefined) {
      this.#waiting.set(channel, granted);
      return () => {
        if (this.#waiting.get(channel) === granted) this.#waiting.delete(channel);
      };
    }
    this.#waiting.delete(channel);
    const { port1, port2 } = new MessageChannel();
    other(port1);
    granted(port2);
    return () => undefined;
  }
}
