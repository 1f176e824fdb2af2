/**
 * Decides at which events faults happen. The pilot run counts the events. Each seed then turns some kinds
 * of faults on ("swarm testing", Groce et al., 2012), and picks how many there are and where.
 *
 * A seed may repeat a fault, to hit all copies of a broadcast, or follow it with another, to reach
 * recovery code. The second is often a crash, because much damage shows only after a restart. Most
 * bugs need a fault that exceeds a timeout, so durations follow the pilot's timers.
 *
 * No fixed rate of faults would suit both a program with ten writes and one with a million, which is why
 * the plan follows the counts. After a change of the plan, check that `make test SUITE=sim LONG=1` still
 * finds the planted bugs (docs/internals/simulation-proof.md).
 */
import type { FaultFamily } from './fault-families.ts';
import { CHANGE_OF_PEER, planStorm } from './fault-storm.ts';
import type { EventCount, FaultKind, FaultPoint, Injection } from './model.ts';
import { Random } from './random.ts';
import type { FaultPlace } from './result.ts';

/** The default of {@link FaultKind.most}. */
const USUAL_MOST = 4;

/** A follow-up is at most this many events behind the fault that causes it. */
const FOLLOW_UP_EVENTS = 24;

const crashFamilies: readonly FaultFamily[] = ['kill', 'power'];

/** The most follow-ups in one run. */
const MOST_FOLLOW_UPS = 8;

/** Kinds with at least this {@link FaultKind.most} come in bursts, such as at all copies of a broadcast. */
const BURSTY_MOST = 8;

/** The most faults that bursts add to one run. */
const MOST_IN_BURSTS = 64;

/** What a schedule needs of its run. */
export interface ScheduleOwner {
  readonly seed: number;
  readonly isHealed: boolean;
  has(family: FaultFamily): boolean;
  /** Returns what describes the fault. */
  injected(place: FaultPlace, family: FaultFamily): Injection['describe'];
}

/** Where the faults of a run come from: a list, or the seed and the pilot's counts. */
export type FaultSource =
  | { readonly places: readonly FaultPlace[] }
  | { readonly census: readonly EventCount[] };

class Point implements FaultPoint {
  readonly node: string;
  readonly kind: FaultKind;
  count = 0;
  /** Whether its model decides. */
  isSteered = false;
  /** The numbers of the events that have a fault. */
  readonly due: Set<number>;
  readonly #schedule: FaultSchedule;

  constructor(schedule: FaultSchedule, node: string, kind: FaultKind, due: Set<number>) {
    this.#schedule = schedule;
    this.node = node;
    this.kind = kind;
    this.due = due;
  }

  next(wanted?: boolean): Injection | undefined {
    this.count++;
    this.isSteered = wanted !== undefined;
    const isDue =
      wanted !== undefined && !this.#schedule.isExplicit
        ? wanted
        : this.due.size > 0 && this.due.has(this.count);
    return isDue ? this.#schedule.inject(this) : undefined;
  }
}

/** The fault points of one run. */
export class FaultSchedule {
  /** Whether the faults were given as a list. */
  readonly isExplicit: boolean;
  readonly #owner: ScheduleOwner;
  readonly #random: Random;
  readonly #points = new Map<string, Point>();
  readonly #due = new Map<string, Set<number>>();
  /** The counts of the families that are on, by kind. */
  readonly #kinds: readonly (readonly EventCount[])[] = [];
  readonly #followUpChance: number = 0;
  readonly #burstChance: number = 0;
  #followUps = 0;
  #inBursts = 0;

  constructor(owner: ScheduleOwner, source: FaultSource) {
    this.#owner = owner;
    this.#random = new Random(owner.seed, 'faults');
    this.isExplicit = 'places' in source;
    if ('places' in source) {
      for (const place of source.places) this.#dueAt(keyOf(place.node, place)).add(place.index);
      return;
    }
    const usable = source.census.filter(({ family }) => owner.has(family));
    const storm = planStorm(owner.seed, usable);
    for (const [at, index] of storm) this.#dueAt(keyOf(at.node, at)).add(index);
    if (storm.length > 0) return;
    const ordinary = usable.filter(({ event }) => event !== CHANGE_OF_PEER);
    this.#kinds = [...Map.groupBy(ordinary, ({ kind }) => kind).values()];
    this.#followUpChance = this.#random.pick([0, 0.3, 0.6]);
    this.#burstChance = this.#random.pick([0, 0.4, 0.7]);
    if (this.#kinds.length > 0) this.#plan();
  }

  /** The point of a kind on a node. */
  point(node: string, kind: FaultKind): FaultPoint {
    return this.#pointAt(node, kind);
  }

  /** The events so far, of the points that a seed can plan faults for. */
  census(): EventCount[] {
    return [...this.#points.values()]
      .filter(({ count, isSteered }) => count > 0 && !isSteered)
      .map(({ node, kind, count }) => ({ ...kind, node, count }));
  }

  /** @internal */
  inject({ node, kind: faultKind, count, due, isSteered }: Point): Injection | undefined {
    const { family, kind, event, most = USUAL_MOST } = faultKind;
    const owner = this.#owner;
    if (owner.isHealed || !owner.has(family)) return undefined;
    if (!isSteered && this.#random.chance(this.#followUpChance)) this.#followUp(node);
    const isBurst = most >= BURSTY_MOST && this.#random.chance(this.#burstChance);
    if (isBurst && this.#inBursts++ < MOST_IN_BURSTS)
      due.add(count + this.#random.pick([1, 1, 2, 3]));
    return {
      random: new Random(owner.seed, 'fault', node, kind, event, count),
      describe: owner.injected({ node, kind, event, index: count }, family),
    };
  }

  #plan(): void {
    const random = this.#random;
    const share = random.pick([0, 0.25, 0.5, 0.5, 1]);
    // By family first, so that one with many kinds does not crowd out the others.
    const { family } = random.pick(random.pick(this.#kinds));
    const families = new Set(this.#kinds.map(([first]) => first?.family));
    const chosen = random.chance(0.5) ? family : random.pick([...families]);
    const certain = random.pick(this.#kinds.filter(([first]) => first?.family === chosen));
    // Faults make a run longer than the pilot.
    const stretch = random.pick([1, 1, 1, 2]);
    for (const counts of this.#kinds) {
      if (counts !== certain && !random.chance(share)) continue;
      const nodes = new Set(counts.map(({ node }) => node)).size;
      const events = counts.reduce((sum, { count }) => sum + count, 0);
      const most = Math.min((counts[0]?.most ?? USUAL_MOST) * nodes, Math.ceil(events / 3));
      for (let left = Math.floor(random.scale(1, most + 1)); left > 0; left--) {
        // Each point is as likely as another, which favors rare events, such as a rename.
        const at = random.pick(counts);
        const span = at.count * (left === 1 ? 1 : stretch);
        this.#dueAt(keyOf(at.node, at)).add(1 + pickEvent(random, span));
      }
    }
  }

  /** Plans a fault soon after another one, such as a crash during recovery. */
  #followUp(node: string): void {
    if (this.#kinds.length === 0 || this.#followUps++ >= MOST_FOLLOW_UPS) return;
    const random = this.#random;
    // Much damage shows only after a restart.
    const crashes = this.#kinds.filter(([first]) => first && crashFamilies.includes(first.family));
    const counts = random.pick(crashes.length > 0 && random.chance(0.5) ? crashes : this.#kinds);
    const here = counts.filter((each) => each.node === node);
    const at = random.pick(here.length > 0 && random.chance(0.7) ? here : counts);
    const point = this.#pointAt(at.node, at);
    point.due.add(point.count + Math.floor(random.scale(1, FOLLOW_UP_EVENTS)));
  }

  #pointAt(node: string, kind: FaultKind): Point {
    const key = keyOf(node, kind);
    let point = this.#points.get(key);
    if (point === undefined) {
      point = new Point(this, node, kind, this.#dueAt(key));
      this.#points.set(key, point);
    }
    return point;
  }

  #dueAt(key: string): Set<number> {
    let due = this.#due.get(key);
    if (due === undefined) this.#due.set(key, (due = new Set()));
    return due;
  }
}

/** Any event, with more weight on the first and the last ones, where programs set up and finish. */
function pickEvent(random: Random, count: number): number {
  if (random.chance(0.75)) return random.below(count);
  const distance = Math.floor(random.scale(1, count + 1)) - 1;
  return random.chance(0.6) ? distance : count - 1 - distance;
}

function keyOf(node: string, { kind, event }: Pick<FaultKind, 'kind' | 'event'>): string {
  return `${node}\n${kind}\n${event}`;
}
