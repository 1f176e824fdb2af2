/** The family `network`: what can happen to a message, and to the links when one is sent. */
import { formatDuration } from '../duration.ts';
import { CHANGE_OF_PEER } from '../fault-storm.ts';
import type { Machine } from '../machine.ts';
import type { FaultPoint, Injection } from '../model.ts';
import { Random } from '../random.ts';
import type { Congestion, Link } from './link.ts';

/** The most that congestion adds at random to a message's latency, in milliseconds. */
const LONGEST_JITTER_MS = 1000;

/** The range of a storm's latency, in milliseconds: above a restart, and below most timeouts. */
const stormDelayMs = [4, 64] as const;

/** A part of a segment. */
export interface Piece {
  /** The offset in the segment at which it ends. */
  readonly end: number;
  readonly delayMs: number;
}

/** What happens to one segment of a connection. */
export interface SegmentFate {
  /** What arrives, in order. */
  readonly pieces: readonly Piece[];
  /** Whether the connection is reset behind that. */
  readonly isReset: boolean;
}

/** The links between machines. */
export interface Topology {
  readonly machines: readonly Machine[];
  link(from: Machine, to: Machine): Link;
}

/** The network's faults at the messages that one machine sends. */
export class SenderFaults {
  readonly #topology: Topology;
  readonly #partition: FaultPoint;
  readonly #congestion: FaultPoint;
  readonly #delay: FaultPoint;
  readonly #split: FaultPoint;
  readonly #reset: FaultPoint;
  readonly #loss: FaultPoint;
  readonly #duplicate: FaultPoint;
  readonly #reorder: FaultPoint;
  readonly #storm: FaultPoint;
  /** The link of the last segment or datagram. */
  #lastLink: Link | undefined;

  constructor(topology: Topology, sender: Machine) {
    const point = (kind: string, event: string, most: number): FaultPoint =>
      sender.faultPoint({ family: 'network', kind, event, most });
    this.#topology = topology;
    this.#partition = point('partition', 'message', 2);
    this.#congestion = point('congestion', 'message', 1);
    this.#delay = point('delay', 'segment', 8);
    this.#split = point('split', 'segment', 8);
    this.#reset = point('reset', 'segment', 3);
    this.#loss = point('loss', 'datagram', 32);
    this.#duplicate = point('duplicate', 'datagram', 32);
    this.#reorder = point('reorder', 'datagram', 32);
    this.#storm = point('congestion', CHANGE_OF_PEER, 1);
  }

  /** Counts a handshake, a segment or a datagram, before it leaves. */
  message(link: Link): void {
    const partition = this.#partition.next();
    if (partition) this.#cut(partition, link);
    const congestion = this.#congestion.next();
    if (congestion) this.#congest(congestion, link);
  }

  /** Offers a crash after a segment or a datagram has left. */
  sent(link: Link): void {
    link.from.crashPoint?.('send');
    if (link !== this.#lastLink) link.from.crashPoint?.(CHANGE_OF_PEER);
    this.#lastLink = link;
  }

  /** Decides about a segment of so many bytes. */
  segment(link: Link, length: number): SegmentFate {
    const { to } = link;
    this.#offerStorm(link);
    const [delay, reset] = [this.#delay.next(), this.#reset.next()];
    const delayMs = delay ? to.run.faultTimes.pick(delay.random, 1) : 0;
    delay?.describe(`${length} bytes to ${to.name} are delayed by ${formatDuration(delayMs)}`);
    const end = reset?.random.pick([0, 0, length, length, reset.random.below(length)]) ?? length;
    reset?.describe(`the connection to ${to.name} is reset after ${end} of ${length} bytes`);
    const isReset = reset !== undefined;
    const split = end > 1 ? this.#split.next() : undefined;
    if (split === undefined) return { pieces: end > 0 ? [{ end, delayMs }] : [], isReset };
    const { random } = split;
    // Headers and line ends are near the edges.
    const edge = Math.floor(random.scale(1, end));
    const at = random.pick([edge, end - edge, 1 + random.below(end - 1)]);
    const gapMs = random.chance(0.7) ? random.scale(1, 10) : to.run.faultTimes.pick(random, 1);
    split.describe(
      `${at} of ${end} bytes to ${to.name} arrive ${formatDuration(gapMs)} before the rest`,
    );
    const rest = { end, delayMs: delayMs + gapMs };
    return { pieces: [{ end: at, delayMs }, rest], isReset };
  }

  /** Decides about a datagram. Returns the delay of each copy that arrives. */
  datagram(link: Link): number[] {
    const { to } = link;
    this.#offerStorm(link);
    const [loss, twin, late] = [this.#loss.next(), this.#duplicate.next(), this.#reorder.next()];
    const delayOf = (fault: Injection, what: string): number => {
      const { random } = fault;
      // A copy close behind its original falls into the same round of a protocol.
      const isClose = random.chance(fault === twin ? 0.4 : 0.15);
      const ms = isClose ? random.scale(0.01, 2) : to.run.faultTimes.pick(random, 0.5);
      fault.describe(`a datagram to ${to.name} ${what} ${formatDuration(ms)} later`);
      return ms;
    };
    loss?.describe(`a datagram to ${to.name} is lost`);
    const first = late ? delayOf(late, 'arrives') : 0;
    return [...(loss ? [] : [first]), ...(twin ? [delayOf(twin, 'is repeated')] : [])];
  }

  #cut(fault: Injection, { from, to }: Link): void {
    const { random } = fault;
    const [near, far] = sidesOf(random, this.#topology.machines, from, to);
    const way = random.pick(['both', 'both', 'out', 'in'] as const);
    const ms = from.run.faultTimes.pick(random, random.pick([5, 200]));
    const [senders, receivers] = way === 'in' ? [far, near] : [near, far];
    const names = (side: readonly Machine[]): string => side.map(({ name }) => name).join(', ');
    const what =
      way === 'both'
        ? `partition between ${names(near)} and ${names(far)}`
        : `one-way partition from ${names(senders)} to ${names(receivers)}`;
    fault.describe(`${what} for ${formatDuration(ms)}`);
    from.run.healAfter(ms, cutBetween(this.#topology, senders, receivers, way === 'both'));
  }

  #congest(fault: Injection, link: Link): void {
    const { random } = fault;
    const { run } = link.from;
    const jitterMs = random.scale(1, LONGEST_JITTER_MS);
    const delayMs = random.chance(0.5) ? 0 : jitterMs;
    const ms = run.faultTimes.pick(random, 50);
    const { machines } = this.#topology;
    const [what, senders, receivers] = random.pick([
      [`messages to ${link.to.name}`, [link.from], [link.to]],
      ['its messages', [link.from], machines],
      ['the messages of all nodes', machines, machines],
    ] as const);
    const links = senders.flatMap((from) => receivers.map((to) => this.#topology.link(from, to)));
    fault.describe(`${what} ${describeCongestion({ delayMs, jitterMs }, ms)}`);
    run.healAfter(ms, congestAll(links, { delayMs, jitterMs }));
  }

  #offerStorm(link: Link): void {
    const fault = link === this.#lastLink ? undefined : this.#storm.next();
    if (fault === undefined) return;
    const { from } = link;
    // All servers get the same, or the fastest would finish their round before the others are back.
    const random = new Random(from.run.seed, 'latency of a storm');
    const delayMs = random.scale(...stormDelayMs);
    const congestion = { delayMs, jitterMs: delayMs * random.pick([1 / 16, 1]) };
    const ms = delayMs * random.scale(8, 64);
    const links = this.#topology.machines.flatMap((other) => [
      this.#topology.link(from, other),
      ...(other === from ? [] : [this.#topology.link(other, from)]),
    ]);
    fault.describe(`messages to and from it ${describeCongestion(congestion, ms)}`);
    from.run.healAfter(ms, congestAll(links, congestion));
  }
}

/** Slows links down. Returns what ends that. */
function congestAll(links: readonly Link[], congestion: Congestion): () => void {
  const ends = links.map((link) => link.congest(congestion));
  return () => {
    for (const end of ends) end();
  };
}

function describeCongestion({ delayMs, jitterMs }: Congestion, ms: number): string {
  const range = `${formatDuration(delayMs)} to ${formatDuration(delayMs + jitterMs)}`;
  return `take ${range} longer for ${formatDuration(ms)}`;
}

/** Cuts the links from some machines to others, and perhaps those back. Returns what ends the cuts. */
export function cutBetween(
  topology: Topology,
  senders: readonly Machine[],
  receivers: readonly Machine[],
  bothWays: boolean,
): () => void {
  const ends = senders.flatMap((from) =>
    receivers.flatMap((to) => [
      topology.link(from, to).cut(),
      ...(bothWays ? [topology.link(to, from).cut()] : []),
    ]),
  );
  return () => {
    for (const end of ends) end();
  };
}

/** Two groups of machines, with the sender of a message in the first and its receiver in the second. */
function sidesOf(
  random: Random,
  machines: readonly Machine[],
  from: Machine,
  to: Machine,
): [Machine[], Machine[]] {
  // Clients that still reach both sides show a split brain.
  const bridges = random.chance(0.5);
  const others = machines.filter(
    (each) => each !== from && each !== to && !(bridges && each.isWorkload),
  );
  const shape = random.pick(['sender', 'sender', 'receiver', 'halves', 'pair'] as const);
  if (shape === 'pair') return [[from], [to]];
  const near = others.filter(() => (shape === 'halves' ? random.chance(0.5) : shape !== 'sender'));
  return [
    [from, ...near],
    [to, ...others.filter((each) => !near.includes(each))],
  ];
}
