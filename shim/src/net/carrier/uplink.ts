import type { Host } from '../../host/host.ts';
import { type Family, hostAddress, hostNumber, type IpAddress, sameAddress } from '../address.ts';
import type { Carrier, Channel } from './carrier.ts';
import type { Counters } from '../counters.ts';
import { type Directory, nodeChannel } from '../directory/directory.ts';
import { NetError } from '../errors.ts';
import {
  type ControlFrame,
  decodeControlFrame,
  decodeFlowFrame,
  type NodeFrame,
} from '../frame.ts';
import { Peers } from '../directory/peers.ts';
import { ConnectionChannels } from '../tcp/trunks.ts';
import { InboundFlow } from '../udp/inbound-flow.ts';
import { type FlowContext, OutboundFlow } from '../udp/outbound-flow.ts';

/** How many ticks a channel to another node stays open for the next frame. */
const KEEP_TICKS = 2;

/** How many bytes of frames for all nodes may wait for the directory. More are dropped. */
const MOST_WAITING_BYTES = 1 << 20;

/** What an uplink tells its stack. */
export interface UplinkEvents {
  /** A valid frame for one of the node's addresses has arrived. */
  receive(frame: NodeFrame): void;
  /**
   * The node's locks are gone: it was killed, or another script has stolen them; or it was cut off for
   * too long (`isSilent`).
   */
  expired(isSilent: boolean): void;
}

/** A node's way into its network: its entry in the directory, its channel, its peers. */
export class Uplink {
  readonly directory: Directory;
  readonly peers: Peers;
  readonly connections: ConnectionChannels;
  readonly carrier: Carrier;
  readonly #inbound: Channel;
  readonly #unwatch: () => void;
  /** Channels open to other nodes, by host number. */
  readonly #outbound = new Map<number, { readonly channel: Channel; idleTicks: number }>();
  readonly #counters: Counters;
  readonly #events: UplinkEvents;
  readonly #flowContext: FlowContext;
  /** By the receiver's host number. A flow outlasts every pause, because its receiver's queue may. */
  readonly #outboundFlows = new Map<number, OutboundFlow>();
  /** By the sender's id. */
  readonly #inboundFlows = new Map<string, InboundFlow>();
  #latestFlow: OutboundFlow | undefined;
  /** Frames for all nodes that wait for the directory's answer. */
  #waiting: { readonly frame: ArrayBuffer; readonly isFor: (host: number) => boolean }[] = [];
  #waitingBytes = 0;
  #isClosed = false;

  constructor(
    host: Host,
    directory: Directory,
    carrier: Carrier,
    counters: Counters,
    events: UplinkEvents,
  ) {
    this.directory = directory;
    this.peers = new Peers(directory);
    this.connections = new ConnectionChannels(host, carrier, directory, this.peers, counters);
    this.carrier = carrier;
    this.#counters = counters;
    this.#events = events;
    this.#flowContext = { host, directory, carrier };
    const name = nodeChannel(directory.network, directory.node.host);
    this.#inbound = carrier.open(name, (message) => this.#onNodeChannel(message));
    // A node that is dead to the others must not go on answering in the place of its successor.
    this.#unwatch = directory.watch(directory.node.id, (isSilent = false) =>
      events.expired(isSilent),
    );
  }

  #onNodeChannel(message: unknown): void {
    const flowFrame = decodeFlowFrame(message);
    if (flowFrame?.type === 'probe') {
      this.#flowFrom(flowFrame.node).onNodeChannel(message);
    } else if (flowFrame?.type === 'switch') {
      // A successor has no such flow, and must not wait for frames that went to the dead node.
      this.#inboundFlows.get(flowFrame.node)?.onNodeChannel(message);
    } else {
      const frame = decodeControlFrame(message);
      const isOfFlow = frame?.type === 'datagram' || frame?.type === 'unreachable';
      const flow = isOfFlow ? this.#inboundFlows.get(frame.node) : undefined;
      if (flow === undefined) this.#receive(frame);
      else flow.onNodeChannel(message);
    }
  }

  #receive(frame: ControlFrame | undefined): void {
    if (frame === undefined || frame.type === 'trunk') {
      this.#counters.badFrames++;
    } else if (this.peers.isDead(frame.node)) {
      this.#counters.framesFromDead++;
    } else {
      this.#events.receive(frame);
    }
  }

  #flowFrom(sender: string): InboundFlow {
    let flow = this.#inboundFlows.get(sender);
    if (flow === undefined) {
      flow = new InboundFlow(this.#flowContext, sender, (message) =>
        this.#receive(decodeControlFrame(message)),
      );
      this.#inboundFlows.set(sender, flow);
    }
    return flow;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * A program outlives the loss of its node's locks, but another node may have its address by then.
   *
   * @throws NetError ENETDOWN if the node has left its network
   */
  checkOpen(): void {
    if (this.#isClosed) throw new NetError('ENETDOWN', 'this node has left its network');
  }

  /** The node's address of a family. */
  address(family: Family): IpAddress {
    return hostAddress(family, this.directory.node.host);
  }

  /** Whether the address is the node's own. */
  isOwn(address: IpAddress): boolean {
    return sameAddress(address, this.address(address.family));
  }

  /** Whether the carrier answers a handshake to this address when no node does. */
  isAnsweredFor(address: IpAddress): boolean {
    return this.carrier.answersFor?.(hostNumber(address) ?? 0) === true;
  }

  /**
   * Sends a frame to the node at an address, if there is one. The channel stays open for a moment:
   * opening one takes longer than the frame's way.
   */
  post(address: IpAddress, frame: ArrayBuffer): void {
    const host = hostNumber(address);
    if (host === undefined || this.#isClosed) return;
    let outbound = this.#outbound.get(host);
    if (outbound === undefined) {
      const name = nodeChannel(this.directory.network, host);
      // What others send to that node arrives here too and is not ours to look at.
      const channel = this.carrier.open(name, () => undefined);
      this.#outbound.set(host, (outbound = { channel, idleTicks: 0 }));
    }
    outbound.idleTicks = 0;
    outbound.channel.post(frame);
  }

  /** The same for a datagram or its UNREACHABLE, which is dropped if the node there is too far behind. */
  postDatagram(address: IpAddress, frame: ArrayBuffer): void {
    const host = hostNumber(address);
    if (host === undefined || this.#isClosed) return;
    let flow = this.#outboundFlows.get(host);
    if (flow === undefined) {
      flow = new OutboundFlow(this.#flowContext, host, (each) => this.post(address, each));
      this.#outboundFlows.set(host, flow);
    }
    this.#latestFlow = flow;
    if (!flow.send(frame)) this.#counters.datagramsDropped++;
  }

  /** Whether the limit on the latest datagram's flow needs turns of the event loop. */
  get needsTurn(): boolean {
    return this.#latestFlow?.needsTurn === true;
  }

  /** Sends a datagram to those of the other nodes that `isFor` accepts, once the directory has named them. */
  postToAll(frame: ArrayBuffer, isFor: (host: number) => boolean): void {
    if (this.#waitingBytes > MOST_WAITING_BYTES) return;
    this.#waitingBytes += frame.byteLength;
    if (this.#waiting.push({ frame, isFor }) === 1) void this.#postWaiting();
  }

  async #postWaiting(): Promise<void> {
    const snapshot = await this.directory.snapshot().catch(() => this.directory.latest);
    this.#waitingBytes = 0;
    for (const { frame, isFor } of this.#waiting.splice(0)) {
      for (const { host } of snapshot?.nodes ?? []) {
        if (host === this.directory.node.host || !isFor(host)) continue;
        this.postDatagram(hostAddress('ipv4', host), frame.slice(0));
      }
    }
  }

  /** Whether anything here needs the tick. */
  get busy(): boolean {
    if (this.peers.size > 0 || this.#outbound.size > 0 || this.#inboundFlows.size > 0) return true;
    return [...this.#outboundFlows.values()].some((flow) => flow.busy);
  }

  /**
   * A second has passed.
   *
   * @param hasConnections - whether there are any to other nodes
   */
  tick(hasConnections: boolean): void {
    for (const [host, outbound] of this.#outbound) {
      if (++outbound.idleTicks <= KEEP_TICKS) continue;
      outbound.channel.close();
      this.#outbound.delete(host);
    }
    for (const flow of this.#outboundFlows.values()) flow.tick();
    for (const [sender, flow] of this.#inboundFlows) {
      flow.tick();
      if (!flow.isOver) continue;
      flow.close();
      this.#inboundFlows.delete(sender);
    }
    this.peers.tick();
    if (hasConnections) {
      // Looking is what makes Chromium evict a navigated page whose node we watch, and so release
      // its locks; a watch alone never does. Failing to look is no news about any peer.
      this.directory.snapshot().catch(() => undefined);
    }
  }

  /** Closes the node's channels and ends its watches. */
  close(): void {
    for (const flow of this.#outboundFlows.values()) flow.close();
    for (const flow of this.#inboundFlows.values()) flow.close();
    this.#isClosed = true;
    this.#waiting = [];
    this.#unwatch();
    this.#inbound.close();
    for (const { channel } of this.#outbound.values()) channel.close();
    this.#outbound.clear();
    this.connections.close();
    this.peers.close();
  }
}
