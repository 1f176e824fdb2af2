import type { Host } from '../../host/host.ts';
import { timeSliceOf } from '../../host/time-slice.ts';
import type { Invariants } from '../../invariant.ts';
import type { Carrier, Channel } from '../carrier/carrier.ts';
import type { Counters } from '../counters.ts';
import { connectionChannel, type Directory, trunkChannel } from '../directory/directory.ts';
import {
  beginBundle,
  BUNDLE_HEADER,
  type BundledFrame,
  bytesOfId,
  type ConnectionFrame,
  DATA_HEADER,
  decodeConnectionFrame,
  decodeControlFrame,
  encodeTrunk,
  extendBundle,
  putDataHeader,
  readBundle,
  readConnectionFrame,
  type Route,
  type Side,
} from '../frame.ts';
import type { Dependent, Peers } from '../directory/peers.ts';
import { Pacer } from '../pacer.ts';
import { Receivers } from './receivers.ts';

/** Frames are collected up to so many bytes. */
const MAX_BUNDLE = 64 * 1024;

/** Larger frames are posted in a bundle of their own: copying them would cost more than a message. */
const MAX_COLLECTED = 8 * 1024;

/** Takes what comes from the other end of a connection; undefined for what is no frame of that end. */
type Receive = (frame: ConnectionFrame | undefined) => void;

/**
 * The channels of a node's connections.
 *
 * A message between two contexts costs a browser far more than the bytes in it. So two nodes open a
 * trunk with their first connection: a channel on which the frames of all travel together. A
 * connection that comes about before the other node listens there has its own channel, and moves to the
 * trunk when it has no data in flight that could be overtaken.
 */
export class ConnectionChannels {
  readonly #host: Host;
  readonly #carrier: Carrier;
  readonly #directory: Directory;
  readonly #peers: Peers;
  readonly #counters: Counters;
  readonly #trunks = new Map<string, Trunk>();
  /** The receivers of the frames that arrive on trunks, by their connection's token. */
  readonly #receivers = new Receivers<{ readonly from: Side; readonly receive: Receive }>();

  constructor(
    host: Host,
    carrier: Carrier,
    directory: Directory,
    peers: Peers,
    counters: Counters,
  ) {
    this.#host = host;
    this.#carrier = carrier;
    this.#directory = directory;
    this.#peers = peers;
    this.#counters = counters;
  }

  /**
   * Opens the channel of a connection.
   *
   * @param from - which end's frames are to arrive
   */
  open(token: string, from: Side, receive: Receive): ConnectionChannel {
    const name = connectionChannel(this.#directory.network, token);
    const own = this.#carrier.open(name, (message) =>
      receive(decodeConnectionFrame(message, from)),
    );
    return new ConnectionChannel(own, token, this.#receivers.add(token, { from, receive }));
  }

  /**
   * The trunk to a node. To be asked for each new connection.
   *
   * @param route - of the connection, from here
   */
  trunkTo(node: string, route: Route, invariants: Invariants): Trunk {
    let trunk = this.#trunks.get(node);
    if (trunk === undefined) {
      const name = trunkChannel(this.#directory.network, this.#directory.node.id, node);
      trunk = new Trunk(this.#host, this.#carrier, name, node, route, {
        invariants,
        deliver: (view, tokenAt, at, length) => {
          const receiver = this.#receivers.find(view, tokenAt);
          receiver?.receive(readConnectionFrame(view, receiver.from, at, length));
        },
        violated: () => this.#counters.badFrames++,
        ended: () => this.#trunks.delete(node),
      });
      this.#trunks.set(node, trunk);
      this.#peers.add(node, trunk);
    }
    return trunk;
  }

  /** Closes all trunks; what was posted still arrives. */
  close(): void {
    for (const trunk of [...this.#trunks.values()]) trunk.close();
  }
}

/** The channel of one connection. */
export class ConnectionChannel implements Channel {
  readonly #own: Channel;
  readonly #token: Uint8Array;
  readonly #closed: () => void;
  /** The trunk on which frames are sent; undefined while they use the connection's own channel. */
  #trunk: Trunk | undefined;
  /** The trunk that this connection has yet to move to. */
  #awaited: Trunk | undefined;

  constructor(own: Channel, token: string, closed: () => void) {
    this.#own = own;
    this.#token = bytesOfId(token);
    this.#closed = closed;
  }

  /** Sends by this trunk as soon as that can be. Before anything else is posted. */
  join(trunk: Trunk): void {
    this.#awaited = trunk;
    this.move();
  }

  /** Sends by the trunk from now on, if the other node listens. All that was posted has arrived. */
  move(): void {
    if (this.#awaited?.isShared !== true) return;
    this.#trunk = this.#awaited;
    this.#awaited = undefined;
  }

  /** How many bytes the frames that are posted here leave free before them. */
  get headroom(): number {
    if (this.#trunk === undefined) return this.#own.headroom ?? 0;
    return this.#trunk.headroom + BUNDLE_HEADER;
  }

  /** Lets bytes leave with other frames by the end of this turn; false if they are to be posted. */
  collectData(side: Side, offset: number, bytes: Uint8Array): boolean {
    return this.#trunk?.collectData(this.#token, side, offset, bytes) === true;
  }

  post(frame: ArrayBuffer): void {
    if (this.#trunk === undefined) {
      this.#own.post(frame);
    } else {
      if (this.#trunk.collect(this.#token, new Uint8Array(frame, this.headroom))) return;
      beginBundle(frame, this.#token, this.#trunk.headroom);
      this.#trunk.post(frame);
    }
  }

  close(): void {
    this.#own.close();
    this.#closed();
  }
}

/** The callbacks through which a trunk reports to its owner. */
interface TrunkOwner {
  readonly invariants: Invariants;
  readonly deliver: BundledFrame;
  /** Something else than frames has arrived. */
  violated(): void;
  ended(): void;
}

/** Two views of the same buffer. */
interface Bundle {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** The channel that the connections with one other node have in common. */
export class Trunk implements Dependent {
  readonly #channel: Channel;
  readonly #node: string;
  readonly #route: Route;
  readonly #owner: TrunkOwner;
  #isShared = false;
  #closed = false;
  /** Frames that wait for the end of this turn of the event loop, and how many bytes they are. */
  #bundle: Bundle | undefined;
  #length = 0;
  readonly #pacer: Pacer;

  constructor(
    host: Host,
    carrier: Carrier,
    name: string,
    node: string,
    route: Route,
    owner: TrunkOwner,
  ) {
    this.#pacer = new Pacer(host, () => this.#flush());
    this.#node = node;
    this.#route = route;
    this.#owner = owner;
    const timeSlice = timeSliceOf(host);
    this.#channel = carrier.open(name, (message) => {
      timeSlice.messageArrived();
      this.#receive(message);
    });
    this.#channel.post(encodeTrunk(route, this.headroom));
  }

  /** How many bytes the bundles that are posted here leave free before them. */
  get headroom(): number {
    return this.#channel.headroom ?? 0;
  }

  /** Whether the other node listens. */
  get isShared(): boolean {
    return this.#isShared && !this.#closed;
  }

  /**
   * Takes a frame if it may be one of several: those leave together, by the end of the turn.
   *
   * @param token - of the connection
   */
  collect(token: Uint8Array, frame: Uint8Array): boolean {
    const bundle = this.#reserve(token, frame.length);
    if (bundle === undefined) return false;
    bundle.bytes.set(frame, this.#length - frame.length);
    this.#pacer.count(token);
    return true;
  }

  /** The same for a DATA frame of these bytes. */
  collectData(token: Uint8Array, side: Side, offset: number, bytes: Uint8Array): boolean {
    const bundle = this.#reserve(token, DATA_HEADER + bytes.length);
    if (bundle === undefined) return false;
    const at = this.#length - bytes.length;
    putDataHeader(bundle.view, at - DATA_HEADER, side, offset);
    bundle.bytes.set(bytes, at);
    this.#pacer.count(token);
    return true;
  }

  /** Posts a bundle of one frame. It leaves within the call. */
  post(frame: ArrayBuffer): void {
    if (this.#closed) return;
    this.#pacer.count();
    this.#flush();
    if (!this.#owner.invariants.holds(this.#length === 0, 'no frame overtakes its bundle')) return;
    this.#channel.post(frame);
  }

  close(): void {
    if (this.#closed) return;
    this.#flush();
    this.#closed = true;
    this.#channel.close();
    this.#owner.ended();
  }

  peerDied(): void {
    this.close();
  }

  /** Makes room for a frame at the end of the bundle. */
  #reserve(token: Uint8Array, length: number): Bundle | undefined {
    if (this.#closed || this.#pacer.isAlone || length > MAX_COLLECTED) return undefined;
    if (this.#length + BUNDLE_HEADER + length > MAX_BUNDLE) this.#flush();
    if (this.#bundle === undefined) {
      const bytes = new Uint8Array(MAX_BUNDLE);
      this.#bundle = { bytes, view: new DataView(bytes.buffer) };
    }
    this.#length = extendBundle(this.#bundle.view, this.#length, token, length) + length;
    return this.#bundle;
  }

  #flush(): void {
    if (this.#length === 0 || this.#bundle === undefined) return;
    if (!this.#owner.invariants.holds(this.#length <= MAX_BUNDLE, 'a bundle fits its buffer')) {
      this.#length = 0;
      return;
    }
    const posted = new Uint8Array(this.headroom + this.#length);
    posted.set(this.#bundle.bytes.subarray(0, this.#length), this.headroom);
    this.#channel.post(posted.buffer);
    this.#length = 0;
  }

  #receive(message: unknown): void {
    if (readBundle(message, this.#owner.deliver)) return;
    const control = decodeControlFrame(message);
    if (control?.type !== 'trunk' || control.node !== this.#node) {
      this.#owner.violated();
      return;
    }
    // If this node opened the trunk first, the peer was not listening yet and missed its TRUNK frame.
    // The peer listens now, so send the frame once more.
    if (!this.#isShared) this.#channel.post(encodeTrunk(this.#route, this.headroom));
    this.#isShared = true;
  }
}
