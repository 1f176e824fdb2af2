/**
 * Where the threads of one node stall in one seed, and for how long. No one setting finds all races,
 * so the seed chooses each of them.
 *
 * Some seeds aim at:
 *
 * - a thread's first visits, so that hot loops do not crowd out rare paths;
 * - all threads that run the same code, so that a race with 100 writers is about as easy to find as
 *   with one;
 * - the site after an unlock, where another thread may free what this one has looked up;
 * - one shared write and its readers, for a race with one chance in a loop, mostly within its first
 *   64 rounds;
 * - an exit, because threads that `main` does not join would otherwise seldom run;
 * - a wait for a condition variable, where wake-ups get lost.
 */
import type { SimNode } from '../model.ts';
import type { Random } from '../random.ts';
import { Groups } from './groups.ts';
import { hashOf, librarySite } from './points.ts';
import type { Profile, SiteClass, Visit } from './profile.ts';
import { StaleReads, type Role } from './stale-reads.ts';

/** The most stalls that a seed aims at. */
const MOST_EXPECTED = 200;

/** A run that takes another path than the profile could otherwise get any number. */
const MOST_STALLS = 400;

/** The most spurious wake-ups of one node. */
const MOST_WAKE_UPS = 16;

/** After this many waits of a thread for a condition variable, stalls before them get rarer. */
const FRESH_WAITS = 8;

/** With more sites than this, some seeds concentrate on a part of them. */
const FEW_SITES = 24;
const FEW_SITES_OF_GO = 4;

/** The longest stall, in milliseconds, apart from one that outlasts a sleep of the program. */
export const LONGEST_STALL_MS = 250;

/** No stall tries to outlast a sleep that is longer than this. */
const LONGEST_SLEEP_MS = 10_000;

/**
 * The share of seeds that can also stall right after an unlock. Another thread may then free what this one
 * has looked up. The profile sees no race there, since `free` names only the first word of a block.
 */
const AFTER_UNLOCK_SHARE = 1 / 4;

/** The share of seeds that aim at one write. */
const STALE_READ_SHARE = 1 / 4;

/** The share of Go's sites whose stalls end last. Goroutines with a long way to one then meet there. */
const GATHERING_SHARE = 1 / 5;

const allClasses: readonly SiteClass[] = [
  'other',
  'race',
  'published',
  'checked',
  'lock',
  'nested',
  'retaken',
  'call',
];

/** The classes of sites at which a seed can stall. Each list needs a site of its first class. */
const focuses: readonly (readonly SiteClass[])[] = [
  ['race'],
  ['race'],
  ['race'],
  ['race', 'lock', 'nested', 'retaken'],
  ['lock', 'nested', 'retaken', 'race'],
  ['lock', 'nested', 'retaken'],
  ['published', 'race'],
  ['published', 'race'],
  ['checked', 'race'],
  ['retaken'],
  ['nested'],
  ['nested'],
  ['call'],
  ['call', 'lock', 'nested', 'retaken', 'race'],
  allClasses,
];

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
  /** Whether it can end before any other thread has run. Low priorities then last for many stalls of others. */
  readonly canEndFirst: boolean;
  /** Whether it waits for all other stalls that have no timer. */
  readonly endsLast?: boolean;
  /** Gives it a new priority when a stall of another thread at the same address ends. */
  readonly redraw?: (() => number) | undefined;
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

/** A stall, and so a random priority, for each step, as in partial order sampling (Yuan et al., 2018). */
function everywhere(random: Random, totalWeight: number): Placement {
  const probability = Math.min(1, MOST_EXPECTED / totalWeight);
  return (weight) => random.chance(probability * weight);
}

/**
 * Most races with a sleep need a stall that is somewhat longer than it.
 *
 * @param isAlone - whether no other node exists, so that the profile's sleeps are the program's own
 */
function rangeOfStalls(
  random: Random,
  sleepsMs: readonly number[],
  isAlone: boolean,
): [number, number] {
  let most = random.pick([20, LONGEST_STALL_MS, LONGEST_STALL_MS]);
  if (sleepsMs.length > 0 && random.chance(2 / 3)) {
    const sleep = random.pick(sleepsMs);
    if (isAlone && sleep > LONGEST_STALL_MS / 2 && Math.floor(sleep) <= LONGEST_SLEEP_MS) {
      return [sleep, sleep * 1.25];
    }
    most = Math.min(sleep * random.pick([3, 3, 12]), LONGEST_STALL_MS);
  }
  return [most / 4, most];
}

/** The share of seeds that stall groups. It grows with the number of threads that reach one site. */
function shareOfGroups(profile: Profile): number {
  const most = [...profile.visits.values()].reduce((count, { size }) => Math.max(count, size), 0);
  return Math.min(1 / 2, (most - 2) / 16);
}

function pickStaleReads(node: SimNode, profile: Profile): StaleReads | undefined {
  if (node.run.setup.rules < 2 || profile.sharedWrites.size === 0) return undefined;
  const random = node.random('stale reads');
  return random.chance(STALE_READ_SHARE) ? new StaleReads(random, profile) : undefined;
}

/** The choices of one seed. */
export class Strategy {
  /** Varies the hashes of sites. */
  readonly salt: number;
  /** If present, it places and orders the stalls. */
  readonly groups: Groups | undefined;
  /** If present, it adds stalls of its own. */
  readonly staleReads: StaleReads | undefined;
  readonly #profile: Profile;
  /** The share of the sites of each class that can stall. */
  readonly #shares = new Map<SiteClass, number>();
  /** After this many visits of a thread to a site, the nth visit weighs this much divided by n. */
  readonly #freshVisits: number;
  readonly #stallsAfterUnlock: boolean;
  readonly #placement: Placement;
  readonly #timedShare: number;
  readonly #briefShare: number;
  readonly #canEndFirst: boolean;
  readonly #redraws: boolean;
  /** The least and the most time of a stall with a timer. */
  readonly #rangeMs: readonly [number, number];
  readonly #yields: number;
  readonly #random: Random;
  /** The chance of a stall just before a wait, which is where a wake-up gets lost. */
  readonly #waitChance: number;
  readonly #wakeUpChance: number;
  #stallsLeft = MOST_STALLS;
  #wakeUpsLeft = MOST_WAKE_UPS;

  constructor(node: SimNode, profile: Profile) {
    const random = node.random('threads');
    this.#profile = profile;
    this.#random = random;
    this.salt = random.uint32() | 0;
    const sites = Map.groupBy(profile.visits.keys(), (site) => profile.classOf(site));
    const usable = focuses.filter(([first]) => first && sites.has(first));
    const focus = usable.length > 0 ? random.pick(usable) : allClasses;
    // Nearly all of Go's sites are in one class, and a stall at each of them would undo the others.
    const few = profile.hasGoroutines ? FEW_SITES_OF_GO : FEW_SITES;
    for (const each of focus) {
      const count = sites.get(each)?.length ?? 0;
      const isPartial = count > few && random.chance(1 / 2);
      this.#shares.set(each, isPartial ? random.scale(few / 4, count) / count : 1);
    }
    // Another schedule can share what the profile has not.
    if (focus === allClasses && random.chance(1 / 2)) {
      this.#shares.set('private', random.scale(1 / 32, 1));
    }
    this.#stallsAfterUnlock =
      node.run.setup.rules >= 2 && node.random('unlocks').chance(AFTER_UNLOCK_SHARE);
    const place = random.pick([sparse, dense, everywhere, everywhere]);
    // A short run can afford stalls at all its visits.
    const isEven =
      place !== sparse && this.#totalWeight(Infinity) < MOST_STALLS && random.chance(1 / 2);
    this.#freshVisits = isEven ? Infinity : random.pick([1, 1, 1, 4, 16, Infinity]);
    this.#placement = place(random, this.#totalWeight(this.#freshVisits));
    this.#briefShare = random.pick(place === sparse ? [0, 1 / 2] : [0, 0, 1 / 4]);
    this.#canEndFirst = place === everywhere;
    this.#redraws = place === everywhere && random.chance(1 / 2);
    // A stall that only lets the runnable threads go first means nothing to one that sleeps.
    const { sleepsMs } = profile;
    const sleeps = sleepsMs.length > 0;
    this.#timedShare = random.pick(sleeps ? [0, 1 / 8, 1 / 2, 1, 1] : [0, 0, 0, 0, 1 / 4, 1]);
    this.#rangeMs = rangeOfStalls(random, sleepsMs, node.run.isAlone);
    this.#yields = random.pick([2, 4, 8, 16, 16, 128]);
    this.#waitChance = random.pick([0, 1 / 4, 1, 1]);
    // Most seeds have none, since one can make up for a wake-up that the program has lost.
    this.#wakeUpChance = random.chance(1 / 5) ? random.pick([1, 1 / 2, 1 / 16]) : 0;
    // Stalls in turn let the signal come before the waiter has the mutex again.
    const waits = profile.visits.has(librarySite.conditionWait);
    if (waits && this.#wakeUpChance > 0 && random.chance(1 / 2)) this.#stallsLeft = 0;
    const grouping = node.random('groups');
    if (node.run.setup.rules >= 2 && grouping.chance(shareOfGroups(profile))) {
      const eligible = [...profile.visits.keys()].filter((site) => this.isEligible(site));
      this.groups = new Groups(grouping, eligible.length);
    }
    this.staleReads = pickStaleReads(node, profile);
    // Other stalls mostly get in their way.
    if (this.staleReads && random.chance(2 / 3)) this.#stallsLeft = 0;
  }

  /** Whether threads can stall at a site in this seed. */
  isEligible(site: number, address?: number): boolean {
    if (site === librarySite.conditionWait) return true;
    if (this.#stallsAfterUnlock && this.#profile.mayFollowUnlock(site)) return true;
    const share = this.#shares.get(this.#profile.classOf(site, address)) ?? 0;
    return hashOf(site, this.salt) < share * 0x1_0000_0000;
  }

  /** Whether a thread stalls at its visit number `visit`, from 1, to an eligible site. */
  stallsAt({ thread, site }: Visit, visit: number): boolean {
    const isWanted =
      site === librarySite.conditionWait
        ? this.#random.chance(this.#waitChance * Math.min(1, FRESH_WAITS / visit))
        : (this.groups?.stallsAt(thread, site) ?? this.#placement(this.#weightOf(visit)));
    return isWanted && this.#stallsLeft-- > 0;
  }

  /** Whether the present wait for a condition variable ends without a signal. */
  wakesSpuriously(): boolean {
    return this.#random.chance(this.#wakeUpChance) && this.#wakeUpsLeft-- > 0;
  }

  /** @param random - the stall's own, so that it is the same whichever others are left out */
  limitsOf({ thread, site, address }: Visit, random: Random): StallLimits {
    const limits = {
      ms: 0,
      points: Infinity,
      yields: this.#yields,
      priority: random.fraction(),
      canEndFirst: this.#canEndFirst,
    };
    // The thread that signals, or that reads what was published, should get there first.
    const waits =
      site === librarySite.conditionWait || this.#profile.classOf(site, address) === 'published';
    if (waits && random.chance(3 / 4)) {
      return { ...limits, priority: -1 };
    }
    if (this.#profile.hasGoroutines && hashOf(~site, this.salt) < GATHERING_SHARE * 0x1_0000_0000) {
      return { ...limits, priority: -1 - random.fraction() };
    }
    if (this.groups) {
      return { ...limits, priority: this.groups.priorityOf(thread, site), canEndFirst: true };
    }
    if (random.chance(this.#timedShare)) {
      return { ...limits, ms: random.scale(...this.#rangeMs) };
    }
    const redraw = this.#redraws ? (): number => random.fraction() : undefined;
    if (!random.chance(this.#briefShare)) return { ...limits, redraw };
    return { ...limits, points: Math.floor(random.scale(2, 64)) - 1 };
  }

  /** Only a stall with a timer waits for a thread that sleeps, and a reader's has to be the longer one. */
  limitsOfRole(role: Role, random: Random): StallLimits {
    const isTimed = this.#profile.sleepsMs.length > 0 && this.#timedShare > 0;
    const [least, most] = isTimed ? this.#rangeMs : [0, 0];
    const limits = { points: Infinity, yields: 128, canEndFirst: true };
    if (role === 'reader') return { ...limits, ms: most, priority: -2 };
    return { ...limits, ms: random.pick([0, least]), priority: -1 };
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
      if (site === librarySite.conditionWait || !this.isEligible(site)) continue;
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
