/** The family `network`: what can happen to a message, and to the links when one is sent. */
import { formatDuration } from '../duration.ts';
import type { Machine } from '../machine.ts';
import type { FaultPoint, Injection } from '../model.ts';
import type { Random } from '../random.ts';
import type { Link } from './link.ts';

/**
 * The longest delay or partition, in milliseconds. It is below the minute after which the stack gives a
 * connection up, because Linux would retransmit for much longer.
 */
const LONGEST_FAULT_MS = 20_000;

/** The smallest segment that TCP over IPv4 uses, in bytes. A write is split at a multiple of it. */
const SMALLEST_SEGMENT = 536;

/** What happens to one segment of a connection. */
export interface SegmentFate {
  readonly delayMs: number;
  /** How many bytes arrive without the delay. */
  readonly prompt: number;
  /** Whether the connection is reset instead of the segment, or right behind it. */
  readonly reset: 'before' | 'after' | undefined;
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
  readonly #reset: FaultPoint;
  readonly #loss: FaultPoint;
  readonly #duplicate: FaultPoint;
  readonly #reorder: FaultPoint;

  constructor(topology: Topology, sender: Machine) {
    const point = (kind: string, event: string, most: number): FaultPoint =>
      sender.faultPoint({ family: 'network', kind, event, most });
    this.#topology = topology;
    this.#partition = point('partition', 'message', 2);
    this.#congestion = point('congestion', 'message', 1);
    this.#delay = point('delay', 'segment', 8);
    this.#reset = point('reset', 'segment', 3);
    this.#loss = point('loss', 'datagram', 32);
    this.#duplicate = point('duplicate', 'datagram', 32);
    this.#reorder = point('reorder', 'datagram', 32);
  }

  /** Counts a handshake, a segment or a datagram, before it leaves. */
  message(link: Link): void {
    const partition = this.#partition.next();
    if (partition) this.#split(partition, link);
    const congestion = this.#congestion.next();
    if (congestion) this.#congest(congestion, link);
  }

  /** Decides about a segment of so many bytes. */
  segment({ to }: Link, length: number): SegmentFate {
    const [delay, reset] = [this.#delay.next(), this.#reset.next()];
    let [delayMs, prompt] = [0, 0];
    if (delay) {
      delayMs = delay.random.scale(1, LONGEST_FAULT_MS);
      prompt = delay.random.below(Math.ceil(length / SMALLEST_SEGMENT)) * SMALLEST_SEGMENT;
      const what =
        prompt === 0 ? `${length} bytes` : `the last ${length - prompt} of ${length} bytes`;
      delay.describe(`${what} to ${to.name} are delayed by ${formatDuration(delayMs)}`);
    }
    const moment = reset?.random.pick(['before', 'after'] as const);
    reset?.describe(`the connection to ${to.name} is reset ${moment} ${length} bytes arrive`);
    return { delayMs, prompt, reset: moment };
  }

  /** Decides about a datagram. Returns the delay of each copy that arrives. */
  datagram({ to }: Link): number[] {
    const [loss, twin, late] = [this.#loss.next(), this.#duplicate.next(), this.#reorder.next()];
    const delayOf = (fault: Injection, what: string): number => {
      const ms = fault.random.scale(0.5, LONGEST_FAULT_MS / 2);
      fault.describe(`a datagram to ${to.name} ${what} ${formatDuration(ms)} later`);
      return ms;
    };
    loss?.describe(`a datagram to ${to.name} is lost`);
    const first = late ? delayOf(late, 'arrives') : 0;
    return [...(loss ? [] : [first]), ...(twin ? [delayOf(twin, 'is repeated')] : [])];
  }

  #split(fault: Injection, { from, to }: Link): void {
    const { random } = fault;
    const [near, far] = sidesOf(random, this.#topology.machines, from, to);
    const way = random.pick(['both', 'both', 'out', 'in'] as const);
    const ms = random.scale(random.pick([5, 200]), LONGEST_FAULT_MS);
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
    const jitterMs = random.scale(1, 1000);
    const delayMs = random.chance(0.5) ? 0 : jitterMs;
    const ms = random.scale(50, LONGEST_FAULT_MS);
    const range = `${formatDuration(delayMs)} to ${formatDuration(delayMs + jitterMs)}`;
    fault.describe(`messages to ${link.to.name} take ${range} longer for ${formatDuration(ms)}`);
    link.from.run.healAfter(ms, link.congest({ delayMs, jitterMs }));
  }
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
