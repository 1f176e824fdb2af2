import type { Cancel } from '../../host/clock.ts';
import type { Host } from '../../host/host.ts';
import type { Carrier, Channel } from '../carrier/carrier.ts';
import { type Directory, flowChannel } from '../directory/directory.ts';
import { decodeFlowFrame, encodeFlowFrame } from '../frame.ts';

/** The most bytes in flight to a receiver. */
export const MAX_IN_FLIGHT = 32 * 1024 * 1024;
/** The same for a receiver that is taking datagrams, so that it loses nothing of a faster burst. */
const MAX_IN_FLIGHT_TO_ACTIVE = 256 * 1024 * 1024;
/** The most bytes in flight to a silent receiver. */
const MAX_IN_FLIGHT_TO_SILENT = 4 * 1024 * 1024;

/** The bytes that a frame counts beyond its length, because a queued message is never free. */
const OVERHEAD = 256;

/** A probe follows this many frames or bytes, whichever comes first. */
const PROBE_FRAMES = 256;
const PROBE_BYTES = 1024 * 1024;

/** The interval at which the limits are checked, in milliseconds. */
const CHECK_MS = 10;
/** The number of checks without a report after which a receiver is silent. */
const SILENCE_CHECKS = 20;

/** A receiver is active for this many milliseconds after a report. */
const ACTIVE_MS = 500;

/** A sender whose event loop has not run for this many milliseconds may have missed a restart. */
const STALE_MS = 2000;

/** The bytes that a frame counts against {@link MAX_IN_FLIGHT}. */
export function costOf(frame: ArrayBuffer): number {
  return frame.byteLength + OVERHEAD;
}

/** The parts of a node that its flows use. */
export interface FlowContext {
  readonly host: Host;
  readonly directory: Directory;
  readonly carrier: Carrier;
}

/** A node that answers probes. */
interface Receiver {
  readonly channel: Channel;
  readonly unwatch: () => void;
  /** Whether frames go to the flow's channel, and not to the node's. */
  isSwitched: boolean;
  /** The count at the last change of channel. */
  switchedAt: number;
}

/**
 * The datagrams from this node to one address. A carrier queues them without limit while their receiver
 * computes, so the sender asks by probes how many the receiver has taken, and drops the excess.
 *
 * Only a timer starts the dropping. A sender that does not yield cannot hear reports, so it must not
 * conclude anything from their absence.
 */
export class OutboundFlow {
  readonly #context: FlowContext;
  readonly #hostNumber: number;
  readonly #postToNode: (frame: ArrayBuffer) => void;
  #receiver: Receiver | undefined;
  /** Byte counts since the start. They never start over, so a late report does no harm. */
  #sent = 0;
  #taken = 0;
  #sentAtProbe = 0;
  #framesSinceProbe = 0;
  /** The probes that were due during the query of the directory; undefined without a query. */
  #skippedProbes: number | undefined;
  #checksLeft = 0;
  #reportedAt = -Infinity;
  #cancelCheck: Cancel | undefined;
  /** The ticks since the dropping began; undefined while nothing is dropped. */
  #stalledTicks: number | undefined;
  #lastAwake = 0;
  /** The bytes sent while no node had the address. They queue at other senders that compute. */
  #sentToNobody = 0;
  /** Frames that wait for the directory to show a node at the address. */
  #waiting: ArrayBuffer[] = [];
  #waitingBytes = 0;
  #isClosed = false;

  /** @param postToNode - posts on the channel of the node with that host number */
  constructor(context: FlowContext, hostNumber: number, postToNode: (frame: ArrayBuffer) => void) {
    this.#context = context;
    this.#hostNumber = hostNumber;
    this.#postToNode = postToNode;
  }

  /** Whether the flow needs the tick. */
  get busy(): boolean {
    return this.#receiver !== undefined;
  }

  /** Whether the flow needs turns of the event loop to learn if its receiver keeps up. */
  get needsTurn(): boolean {
    const isListening = this.#receiver !== undefined || this.#skippedProbes !== undefined;
    return isListening && this.#inFlight + this.#waitingBytes > MAX_IN_FLIGHT_TO_SILENT;
  }

  /** Sends a frame. Returns false if it was dropped. */
  send(frame: ArrayBuffer): boolean {
    if (this.#stalledTicks !== undefined) return false;
    if (this.#sentToNobody > MAX_IN_FLIGHT) {
      this.#sendIfPresent(frame);
      return true;
    }
    this.#returnIfUnsafe();
    this.#sent += costOf(frame);
    this.#post(frame);
    if (++this.#framesSinceProbe >= PROBE_FRAMES || this.#sent - this.#sentAtProbe >= PROBE_BYTES) {
      this.#probe();
    }
    return true;
  }

  /** A second has passed. */
  tick(): void {
    // A simulated flow has no receiver, and reading the clock there would change recorded failures.
    if (this.#receiver === undefined) return;
    this.#noteAwake();
    if (this.#stalledTicks === undefined) return;
    // A probe or its report may have been lost. Probes queue too, so their intervals double.
    if (Number.isInteger(Math.log2(++this.#stalledTicks))) this.#probe();
  }

  close(): void {
    this.#isClosed = true;
    for (const frame of this.#waiting.splice(0)) this.#postToNode(frame);
    this.#forgetReceiver();
  }

  get #inFlight(): number {
    return this.#sent - this.#taken;
  }

  #post(frame: ArrayBuffer): void {
    if (this.#receiver?.isSwitched === true) this.#receiver.channel.post(frame);
    else this.#postToNode(frame);
  }

  /** The event loop has run. A call of `send` is no proof of that. */
  #noteAwake(): void {
    this.#returnIfUnsafe();
    this.#lastAwake = this.#context.host.now();
  }

  /** A receiver's successor listens only on the node's channel. */
  #returnIfUnsafe(): void {
    if (this.#receiver?.isSwitched !== true) return;
    const isStale = this.#context.host.now() - this.#lastAwake > STALE_MS;
    if (isStale || this.#hasFaults) this.#switch(this.#receiver);
  }

  /** Changes to the other channel. The receiver continues there after the probe on this one. */
  #switch(receiver: Receiver): void {
    // The count must be new, because an earlier probe may have overtaken delayed frames.
    receiver.switchedAt = ++this.#sent;
    this.#post(this.#frame('probe'));
    receiver.isSwitched = !receiver.isSwitched;
    this.#post(this.#frame('switch'));
  }

  get #hasFaults(): boolean {
    return this.#context.carrier.hasFaults?.() === true;
  }

  #probe(): void {
    if (this.#sentAtProbe === 0 && this.#isQueued) {
      // A query would leave the start of a fast burst without probes.
      const known = this.#context.directory.lastSeenAt(this.#hostNumber);
      if (known?.answersProbes === true) this.#meet(known.id, SILENCE_CHECKS);
    }
    this.#framesSinceProbe = 0;
    this.#sentAtProbe = this.#sent;
    if (this.#receiver !== undefined) {
      this.#post(this.#frame('probe'));
      this.#startChecks();
    } else if (this.#skippedProbes !== undefined) {
      this.#skippedProbes++;
    } else if (this.#isQueued) {
      void this.#findReceiver();
    } else {
      this.#taken = this.#sent;
    }
  }

  get #isQueued(): boolean {
    return this.#context.carrier.queuesWithoutLimit?.(this.#hostNumber) === true;
  }

  #frame(type: 'probe' | 'switch'): ArrayBuffer {
    return encodeFlowFrame({ type, node: this.#context.directory.node.id, count: this.#sent });
  }

  #sendIfPresent(frame: ArrayBuffer): void {
    this.#waiting.push(frame);
    this.#waitingBytes += costOf(frame);
    if (this.#skippedProbes === undefined) void this.#findReceiver();
    if (this.#waitingBytes <= MAX_IN_FLIGHT) return;
    // A sender that does not yield hears no answer, and a node may have taken the address.
    this.#sentToNobody = this.#waitingBytes = 0;
    for (const each of this.#waiting.splice(0)) this.send(each);
  }

  async #findReceiver(): Promise<void> {
    const { directory } = this.#context;
    const older = this.#waiting.length;
    this.#skippedProbes = 0;
    await directory.snapshot().catch(() => undefined);
    const skippedProbes = this.#skippedProbes;
    this.#skippedProbes = undefined;
    if (this.#isClosed) return;
    const node = directory.lastSeenAt(this.#hostNumber);
    // The answer says nothing about frames that are newer than the query.
    const waiting = this.#waiting.splice(0).slice(node === undefined ? older : 0);
    this.#waitingBytes = 0;
    this.#sentToNobody = node === undefined ? this.#sentToNobody + this.#inFlight : 0;
    if (node?.answersProbes === true && this.#isQueued) {
      // The first report comes only after all frames so far.
      this.#meet(node.id, SILENCE_CHECKS + 2 * skippedProbes);
      this.#probe();
    } else {
      this.#taken = this.#sent;
    }
    for (const frame of waiting) this.send(frame);
  }

  #meet(id: string, checks: number): void {
    this.#checksLeft = checks;
    const { directory, carrier } = this.#context;
    const name = flowChannel(directory.network, directory.node.id, id);
    const receiver: Receiver = {
      channel: carrier.open(name, (message) => {
        const frame = decodeFlowFrame(message);
        if (frame?.type === 'taken' && frame.node === id) this.#onReport(receiver, frame.count);
      }),
      // Not by `Peers`, which would drop the last datagrams of the dead node.
      unwatch: directory.watch(id, () => this.#forgetReceiver()),
      isSwitched: false,
      switchedAt: 0,
    };
    this.#receiver = receiver;
  }

  #forgetReceiver(): void {
    this.#receiver?.unwatch();
    this.#receiver?.channel.close();
    this.#cancelCheck?.();
    this.#receiver = this.#cancelCheck = this.#stalledTicks = undefined;
    this.#taken = this.#sent;
  }

  #onReport(receiver: Receiver, count: number): void {
    if (count <= this.#taken || count > this.#sent) return;
    this.#taken = count;
    this.#checksLeft = SILENCE_CHECKS;
    this.#reportedAt = this.#context.host.now();
    this.#noteAwake();
    // An older report may come from a receiver that has died since.
    if (!receiver.isSwitched && count > receiver.switchedAt && !this.#hasFaults) {
      // Every sender to a node also receives that node's channel, and queues it while it computes.
      this.#switch(receiver);
    }
    if (this.#inFlight <= MAX_IN_FLIGHT_TO_ACTIVE) this.#stalledTicks = undefined;
    this.#startChecks();
  }

  #startChecks(isFirst = true): void {
    if (this.#cancelCheck !== undefined || this.#stalledTicks !== undefined) return;
    if (this.#inFlight <= MAX_IN_FLIGHT_TO_SILENT) return;
    this.#cancelCheck = this.#context.host.after(CHECK_MS, () => this.#check(isFirst));
  }

  #check(isFirst: boolean): void {
    this.#cancelCheck = undefined;
    if (this.#inFlight <= MAX_IN_FLIGHT_TO_SILENT) return;
    const isActive = this.#context.host.now() - this.#reportedAt < ACTIVE_MS;
    const limit = isActive ? MAX_IN_FLIGHT_TO_ACTIVE : MAX_IN_FLIGHT;
    // The first check can follow a burst immediately, before any report has been heard.
    const isBehind = !isFirst && this.#inFlight > limit;
    if (isBehind || --this.#checksLeft <= 0) this.#stalledTicks = 0;
    else this.#startChecks(false);
  }
}
