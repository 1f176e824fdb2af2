import type { Host } from '../../host/host.ts';
import { microtask } from '../../host/microtask.ts';
import { NetError } from '../errors.ts';
import { Batcher } from './batches.ts';
import { PlainStream } from './plain-stream.ts';
import {
  BATCH,
  closeReason,
  FLOW,
  infoPacket,
  numberIn,
  packetOf,
  packetsIn,
  packetType,
  parseInfo,
  TLS_SUFFIX,
  UDP,
  VERSION_2,
  type GatewayStream,
  type Packet,
  type StreamUser,
} from './wisp.ts';

/** The way to a gateway: one WebSocket, made when a stream needs it, and anew after a loss. */
export class Gateway {
  readonly #host: Host;
  readonly #address: string;
  readonly #log: (message: string) => void;
  #session: Session | undefined;

  /**
   * @param address - the gateway's WebSocket, whose path may hold a secret
   * @param log - takes messages for whoever runs the node
   */
  constructor(host: Host, address: string, log: (message: string) => void) {
    this.#host = host;
    this.#address = address;
    this.#log = log;
  }

  /** Whether its address says that it is to make the node's connections with TLS, too. */
  get addsTls(): boolean {
    return this.#address.endsWith(TLS_SUFFIX);
  }

  /**
   * Opens a stream. Its user hears of it after this has returned.
   *
   * @throws NetError EHOSTUNREACH when the browser lets the page connect to no such address
   */
  open(user: StreamUser): GatewayStream {
    this.#session ??= this.#connect();
    return this.#session.open(user);
  }

  /** Ends the connection; no user hears of it. */
  close(): void {
    this.#session?.close();
    this.#session = undefined;
  }

  #connect(): Session {
    const { origin } = new URL(this.#address);
    try {
      return new Session(this.#host, this.#address, (wasReady) => {
        this.#session = undefined;
        if (wasReady) return;
        this.#log(
          `backtab: the gateway at ${origin} cannot be reached or refuses this page: check the address, the token in it, the gateway's --origin, and the site's permission to reach the local network`,
        );
      });
    } catch {
      const problem = `the browser blocks connections from this page to the gateway at ${origin}; a page served over HTTPS needs a wss: address`;
      this.#log(`backtab: ${problem}`);
      throw new NetError('EHOSTUNREACH', problem);
    }
  }
}

/** A stream from the side of its session. */
interface Entry {
  user: StreamUser;
  readonly stream: GatewayStream;
  post: (packet: Uint8Array<ArrayBuffer>) => void;
}

/** One connection to a gateway. */
class Session {
  readonly #host: Host;
  readonly #address: string;
  readonly #lost: (wasReady: boolean) => void;
  #socket: WebSocket;
  readonly #entries = new Map<number, Entry>();
  #extensions: ReadonlySet<number> = new Set();
  /** How many packets the gateway takes at the start of a stream; undefined until it can be asked. */
  #packets: number | undefined;
  #batcher: Batcher | undefined;
  #nextId = 1;

  /** @param lost - called when the connection has ended by itself */
  constructor(host: Host, address: string, lost: (wasReady: boolean) => void) {
    this.#host = host;
    this.#address = address;
    this.#lost = lost;
    this.#socket = this.#dial([VERSION_2]);
  }

  #dial(subprotocols: string[]): WebSocket {
    const socket = new WebSocket(this.#address, subprotocols);
    let hasOpened = false;
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => (hasOpened = true);
    socket.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (!(data instanceof ArrayBuffer)) return;
      for (const packet of packetsIn(new Uint8Array(data))) {
        if (packet.stream === 0) this.#greet(packet);
        else if (packet.type === packetType.close) this.#end(packet.stream, packet.payload[0]);
        else this.#entries.get(packet.stream)?.user.receive(packet);
      }
    };
    socket.onclose = () => {
      // A version 1 server need not echo the subprotocol. Browsers then fail the handshake without
      // saying why, so every failed handshake is tried once more without one.
      if (!hasOpened && subprotocols.length > 0) {
        this.#socket = this.#dial([]);
        return;
      }
      this.#lost(this.#packets !== undefined);
      for (const id of [...this.#entries.keys()]) this.#end(id);
    };
    return socket;
  }

  open(user: StreamUser): GatewayStream {
    const id = this.#nextId++;
    const post = (packet: Uint8Array<ArrayBuffer>): void => {
      if (this.#packets === undefined || !this.#entries.has(id)) return;
      if (this.#batcher === undefined) this.#socket.send(packet);
      else this.#batcher.add(packet);
    };
    const entry: Entry = {
      user,
      post,
      stream: {
        id,
        send: (packet) => entry.post(packet),
        close: () => {
          post(packetOf(packetType.close, id, [closeReason.voluntary]));
          this.#entries.delete(id);
        },
        forget: () => this.#entries.delete(id),
      },
    };
    this.#entries.set(id, entry);
    if (this.#packets !== undefined) microtask(() => this.#start(id));
    return entry.stream;
  }

  close(): void {
    this.#entries.clear();
    this.#batcher?.flush();
    this.#socket.onclose = null;
    this.#socket.close();
  }

  #start(id: number): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || this.#packets === undefined) return;
    const { user, stream, post } = entry;
    if (user.isStream && !this.#extensions.has(FLOW)) {
      const plain = new PlainStream(user, id, this.#packets, post);
      entry.user = plain;
      entry.post = (packet) => plain.send(packet);
    }
    user.ready(stream, this.#extensions.has(FLOW));
  }

  #end(id: number, reason: number = closeReason.network): void {
    const entry = this.#entries.get(id);
    this.#entries.delete(id);
    entry?.user.closed(reason);
  }

  /** The gateway says what it has, then that it can be asked. */
  #greet({ type, payload }: Packet): void {
    if (type === packetType.info) {
      this.#extensions = parseInfo(payload) ?? new Set();
      this.#socket.send(infoPacket([UDP, FLOW, BATCH]));
      if (!this.#extensions.has(BATCH)) return;
      this.#batcher ??= new Batcher(this.#host, packetOf(packetType.batch, 0), (message) =>
        this.#socket.send(message),
      );
    } else if (type === packetType.continue && this.#packets === undefined) {
      this.#packets = numberIn(payload) ?? 0;
      for (const id of [...this.#entries.keys()]) this.#start(id);
    } else if (type === packetType.close) {
      this.#socket.close();
    }
  }
}
