/**
 * Where the threads of one node stall in one seed, and for how long. No one setting finds all races,
 * so the seed chooses each of them.
 */
import type { Random } from '../random.ts';
import { kindOf, pointKind } from './points.ts';
import type { Profile } from './profile.ts';

/** The most stalls that a seed aims at. */
const MOST_EXPECTED = 200;

/** A run that takes another path than the profile could otherwise get any number. */
const MOST_STALLS = 400;

/** With more sites than this, some seeds concentrate on a part of them. */
const FEW_SITES = 24;

/** The longest stall, in milliseconds. */
export const LONGEST_STALL_MS = 250;

/** A stall ends at the first of these limits. */
export interface StallLimits {
  /** Virtual time. With 0, it lasts until no other thread can run. */
  readonly ms: number;
  /** The points that other threads pass. */
  readonly points: number;
  /** How often other threads yield, as they do when they spin. */
  readonly yields: number;
  /** When no thread can run, the stall with the highest one ends. */
  readonly priority: number;
}

/** Takes the weight of a visit, from 0 to 1, and returns whether the thread stalls there. */
type Placement = (weight: number) => boolean;

/** A few stalls, anywhere in the run, as in PCT. */
function sparse(random: Random, totalWeight: number): Placement {
  const count = random.pick([1, 1, 1, 2, 2, 3, 5]);
  const places = Array.from({ length: count }, () => random.fraction() * totalWeight);
  places.sort((a, b) => b - a);
  let passed = 0;
  return (weight) => (passed += weight) > (places.at(-1) ?? Infinity) && places.pop() !== undefined;
}

/** Many stalls, each with the same probability. */
function dense(random: Random, totalWeight: number): Placement {
  const probability = Math.min(
    random.pick([1 / 8, 1 / 4, 1 / 2, 3 / 4]),
    MOST_EXPECTED / totalWeight,
  );
  return (weight) => random.chance(probability * weight);
}

/**
 * Stalls whose probability changes with each of them, so that quick exchanges alternate with long
 * runs of one thread. Partial order sampling gets the same by drawing a priority for each step.
 */
function bursty(random: Random, totalWeight: number): Placement {
  const least = Math.min(1 / 16, 4 / totalWeight);
  let probability = random.scale(least, 1);
  return (weight) => {
    if (!random.chance(probability * weight)) return false;
    probability = random.scale(least, 1);
    return true;
  };
}

/** The choices of one seed. */
export class Strategy {
  /** Varies the hashes of sites. */
  readonly salt: number;
  readonly #profile: Profile;
  /** Which shares of the sites can stall: of system calls, of private sites, and of the others. */
  readonly #shares: { readonly calls: number; readonly private: number; readonly others: number };
  /** After this many visits of a thread to a site, the nth visit weighs this much divided by n. */
  readonly #freshVisits: number;
  readonly #placement: Placement;
  readonly #timedShare: number;
  readonly #briefShare: number;
  readonly #longestMs: number;
  readonly #yields: number;
  #stallsLeft = MOST_STALLS;

  constructor(random: Random, profile: Profile) {
    this.#profile = profile;
    this.salt = random.uint32() | 0;
    const sites = [...profile.visits.keys()].filter((site) => !profile.isPrivate(site));
    const calls = sites.filter(isSystemCall).length;
    const share = (count: number): number =>
      count > FEW_SITES && random.chance(1 / 2) ? random.scale(FEW_SITES / 4, count) / count : 1;
    const focus = calls === sites.length ? 'all' : random.pick(focuses);
    this.#shares = {
      calls: focus === 'memory' ? 0 : share(calls),
      private: focus !== 'calls' && random.chance(1 / 8) ? random.scale(1 / 32, 1) : 0,
      others: focus === 'calls' ? 0 : share(sites.length - calls),
    };
    const place = random.pick([sparse, dense, bursty]);
    // A short run can afford stalls at all its visits.
    const isEven =
      place !== sparse && this.#totalWeight(Infinity) < MOST_STALLS && random.chance(3 / 4);
    this.#freshVisits = isEven ? Infinity : random.pick([1, 1, 4, 16, Infinity]);
    this.#placement = place(random, this.#totalWeight(this.#freshVisits));
    this.#briefShare = place === sparse ? 1 / 2 : random.pick([0, 0, 1 / 4]);
    // A stall that only lets the runnable threads go first means nothing to one that sleeps.
    const { sleepsMs } = profile;
    const sleeps = sleepsMs.length > 0;
    this.#timedShare = random.pick(sleeps ? [0, 1 / 8, 1 / 2, 1, 1] : [0, 0, 0, 0, 1 / 4, 1]);
    const longestMs =
      sleeps && random.chance(2 / 3)
        ? random.pick(sleepsMs) * random.pick([3, 3, 12])
        : random.pick([20, LONGEST_STALL_MS, LONGEST_STALL_MS]);
    this.#longestMs = Math.min(longestMs, LONGEST_STALL_MS);
    this.#yields = random.pick([2, 4, 8, 16, 16, 128]);
  }

  /** Whether threads can stall at a site in this seed. */
  isEligible(site: number): boolean {
    const { calls, private: ofPrivate, others } = this.#shares;
    const share = isSystemCall(site) ? calls : this.#profile.isPrivate(site) ? ofPrivate : others;
    const mixed = Math.imul(site ^ this.salt, 0x9e3779b1);
    return Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) >>> 0 < share * 0x1_0000_0000;
  }

  /** Whether a thread stalls at its visit number `visit`, from 1, to an eligible site. */
  stallsAt(visit: number): boolean {
    return this.#placement(this.#weightOf(visit)) && this.#stallsLeft-- > 0;
  }

  /** @param random - the stall's own, so that it is the same whichever others are left out */
  limitsOf(random: Random): StallLimits {
    const limits = { ms: 0, points: Infinity, yields: this.#yields, priority: random.fraction() };
    if (random.chance(this.#timedShare)) {
      return { ...limits, ms: random.scale(this.#longestMs / 4, this.#longestMs) };
    }
    if (!random.chance(this.#briefShare)) return limits;
    return { ...limits, points: Math.floor(random.scale(2, 64)) - 1 };
  }

  /** With one fresh visit, the later ones hardly count. */
  #weightOf(visit: number): number {
    const fresh = this.#freshVisits;
    return fresh === 1 ? 1 / (visit * visit) : Math.min(1, fresh / visit);
  }

  /** About the sum of the weights of the profile's visits to eligible sites. */
  #totalWeight(fresh: number): number {
    let total = 1;
    for (const [site, threads] of this.#profile.visits) {
      if (!this.isEligible(site)) continue;
      for (const visits of threads.values()) {
        // Each doubling of the visits adds ln 2 of the fresh ones.
        const doublings = Math.clz32(fresh) - Math.clz32(visits);
        if (visits <= fresh) total += visits;
        else total += fresh === 1 ? 1.5 : fresh * (1 + Math.LN2 * doublings);
      }
    }
    return total;
  }
}

/** Starting and ending a thread takes many system calls, which would draw stalls away from the rest. */
const focuses = ['memory', 'memory', 'memory', 'memory', 'calls', 'all'] as const;

function isSystemCall(site: number): boolean {
  return kindOf(site) >= pointKind.beforeSystemCall;
}
