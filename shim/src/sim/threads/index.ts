/** The model of the fault `threads` (docs/internals/scheduling.md). */
import type { ScheduledThreads, Scheduler, Stall } from '../../host/scheduler.ts';
import { listenToGoPoints, type GoPoint } from '../go/points.ts';
import type { FaultPoint, Injection, Life, Model, SimNode, SimRun } from '../model.ts';
import { EXIT_STALL_CHANCE, exitLimits, Exits, pickExitLimits } from './exits.ts';
import {
  compileAdapter,
  describeSite,
  kindOf,
  librarySite,
  listenToPoints,
  NESTED_LOCK,
  pointKind,
  RETAKEN_LOCK,
  systemCallAt,
  type PointListener,
} from './points.ts';
import { positionIn, positionOfGoroutine } from './position.ts';
import { Profile, type Visit } from './profile.ts';
import type { Role } from './stale-reads.ts';
import { describeLimits, Stalls, TimeBudget } from './stalls.ts';
import { LONGEST_STALL_MS, Strategy, type StallLimits } from './strategy.ts';

/** A program yields after 1,000 polls. Each costs a call of the simulator, so here it does sooner. */
const POLLS_PER_TURN = 100;

/** The share of seeds that also pause whole programs, if any program has threads to stall. */
const PAUSING_SHARE = 1 / 3;

/** Goroutines share this many numbers, as threads do over time, to bound what is counted for each. */
const GOROUTINE_NUMBERS = 1024;

/** Stalls threads and processes. */
export function threadsModel(run: SimRun): Model {
  if (!run.has('threads')) return {};
  const budget = new TimeBudget(run);
  const choices = new Map<SimNode, Choices>();
  // Pauses of whole programs use up the budget, and keep clients from meeting in a server's threads.
  const hasThreads = run.nodes.some((node) => profileOf(node).visits.size > 0);
  const pauses = !hasThreads || run.random('pauses').chance(PAUSING_SHARE);
  return {
    start(life) {
      const ofNode = choices.get(life.node) ?? new Choices(life.node);
      choices.set(life.node, ofNode);
      life.host.scheduler = new LifeScheduler(life, ofNode, budget, pauses);
    },
  };
}

/** Whether a node's threads have run together in the pilot, and reported no access to memory. */
export function hasOnlyLibraryPoints(node: SimNode): boolean {
  const sites = [...profileOf(node).visits.keys()];
  return sites.length > 0 && sites.every((site) => kindOf(site) >= pointKind.lock);
}

/** Whether a node has started a goroutine in the pilot. */
export const hasGoroutines = (node: SimNode): boolean => profileOf(node).hasGoroutines;

function profileOf(node: SimNode): Profile {
  return node.run.learned(`points of ${node.name}`, () => new Profile(node.run.setup.rules));
}

/** The visits of one thread to one site. */
interface Visits {
  readonly point: FaultPoint;
  count: number;
}

/** Decides at which points the threads of a node stall, across its lives. */
class Choices {
  readonly strategy: Strategy;
  readonly profile: Profile;
  readonly #node: SimNode;
  /** By thread and site; null for a site that is not eligible. */
  readonly #visits: (Map<number, Visits | null> | undefined)[] = [];

  constructor(node: SimNode) {
    this.#node = node;
    this.profile = profileOf(node);
    this.strategy = new Strategy(node, this.profile);
  }

  /**
   * Each thread and site is counted separately, so a stall stays at its place in the program when
   * shrinking removes others.
   */
  visitsOf(thread: number, site: number, address: number): Visits | null {
    const ofThread = (this.#visits[thread] ??= new Map<number, Visits | null>());
    let visits = ofThread.get(site);
    if (visits === undefined) {
      visits = this.strategy.isEligible(site, address)
        ? { point: this.#point(thread, site), count: 0 }
        : null;
      ofThread.set(site, visits);
    }
    return visits;
  }

  #point(thread: number, site: number): FaultPoint {
    const event = `thread ${thread} at site ${site >>> 0}`;
    return this.#node.faultPoint({ family: 'threads', kind: 'stall', event });
  }
}

/** What a point has asked a thread to yield for: its own stall, or only to let others run. */
type Request = Stall | 'hand-over';

/** The thread or goroutine at a point, in words. Only a stall or a new site needs them. */
interface Subject {
  name(): string;
  place(site: number): string;
  systemCall(site: number): string;
  position(): string;
}

/** A thread of Go's runtime. */
interface GoThread {
  isInCall: boolean;
  /** That of its goroutine, until the processor is handed over, which can yield too. */
  request?: Request | undefined;
}

/** The scheduler of one life of a node. */
class LifeScheduler implements Scheduler {
  readonly #life: Life;
  readonly #run: SimRun;
  readonly #choices: Choices;
  readonly #budget: TimeBudget;
  readonly #stalls: Stalls;
  readonly #exits: Exits | undefined;
  readonly #calls: FaultPoint;
  readonly #pauses: boolean;
  /** By thread. */
  readonly #requests: (Request | undefined)[] = [];
  /** By thread: the addresses of its mutexes. */
  readonly #held: (readonly number[] | undefined)[] = [];
  /** By thread: the mutex that it has released last, until its next lock or system call. */
  readonly #released: (number | undefined)[] = [];
  /** By thread. Their goroutines take their place in the two lists above and in all choices. */
  readonly #goThreads: (GoThread | undefined)[] = [];
  #threads: ScheduledThreads | undefined;
  #hasPoints = false;
  #polls = 0;

  constructor(life: Life, choices: Choices, budget: TimeBudget, pauses: boolean) {
    this.#pauses = pauses;
    this.#life = life;
    this.#run = life.node.run;
    this.#choices = choices;
    this.#budget = budget;
    this.#stalls = new Stalls(life);
    this.#exits = this.#run.setup.rules < 2 ? undefined : new Exits();
    this.#calls = life.node.faultPoint({
      family: 'threads',
      kind: 'pause',
      event: 'call',
      most: 16,
    });
  }

  watch(threads: ScheduledThreads): void {
    this.#threads = threads;
  }

  attach(exports: WebAssembly.Exports): void {
    const { salt } = this.#choices.strategy;
    const adapter = this.#run.learned('the adapter of points', compileAdapter);
    const subject: Subject = {
      name: () => nameOf(this.#threads),
      place: (site) => describeSite(site, exports),
      systemCall: (site) => systemCallAt(site, exports),
      position: () => positionIn(this.#life),
    };
    listenToGoPoints(exports, (point) => this.#atGoPoint(point, exports));
    const listener: PointListener = (site, address) =>
      this.#atPoint(site, address, exports, subject);
    if (listenToPoints(exports, adapter, salt, listener)) this.#hasPoints = true;
  }

  created(thread: number): void {
    const parent = this.#threads?.current ?? 0;
    this.#goThreads[thread] = undefined;
    if (this.#goThreads[parent] === undefined) this.#noteBirth(thread, parent);
  }

  #noteBirth(thread: number, parent: number): void {
    this.#held[thread] = this.#released[thread] = undefined;
    this.#choices.strategy.groups?.noteBirth(thread);
    if (this.#run.isPilot) this.#choices.profile.noteBirth(thread, parent);
  }

  stallAtYield(thread: number): Stall | undefined {
    const request = this.#requests[thread];
    this.#requests[thread] = undefined;
    this.#run.mix(thread);
    // Go's monitor and idle threads yield all the time, without waiting for any goroutine.
    if (request === undefined && !this.#goThreads[thread]?.isInCall) this.#stalls.countYield();
    return request === 'hand-over' ? undefined : request;
  }

  /** A program without points can only be held back as a whole, which matters to other nodes. */
  stallAtCall(): Stall | undefined {
    const isConcurrent = this.#threads?.isConcurrent ?? false;
    if (isConcurrent ? this.#hasPoints : this.#run.isAlone) return undefined;
    const injection = this.#calls.next(this.#pauses ? undefined : false);
    if (injection === undefined) return undefined;
    const ms = injection.random.scale(1, LONGEST_STALL_MS);
    const limits = { ms, points: Infinity, yields: Infinity, priority: 0, canEndFirst: false };
    return this.#inject(
      injection,
      { name: () => 'the program', position: () => positionIn(this.#life) },
      'in a system call',
      limits,
    );
  }

  #atPoint(
    reported: number,
    address: number,
    exports: WebAssembly.Exports,
    subject: Subject,
  ): 0 | 1 {
    const threads = this.#threads;
    const goThread = this.#goThreads.length > 0 && this.#goThreads[threads?.current ?? 0];
    if (goThread) {
      goThread.isInCall = kindOf(reported) === pointKind.beforeSystemCall;
      return 0;
    }
    if (this.#run.isPilot) this.#choices.profile.noteTime(this.#run.now());
    if (threads === undefined) return 0;
    const thread = threads.current;
    const held = this.#held[thread] ?? [];
    if (reported === librarySite.mutexTaken || reported === librarySite.mutexReleased) {
      this.#noteMutex(thread, address, reported === librarySite.mutexTaken);
      return 0;
    }
    if (!threads.isConcurrent) {
      if (this.#run.isPilot)
        this.#choices.profile.noteAlone({ site: reported, address, thread, held });
      return 0;
    }
    if (reported === librarySite.spuriousWakeUp) return this.#wakesSpuriously(threads) ? 1 : 0;
    // The kernel has called the program's code, where the thread could not yield.
    if (this.#requests[thread] !== undefined) return 1;
    const site = reported | this.#marksOf({ site: reported, address, thread, held });
    this.#run.mix(site ^ (thread << 24));
    const request = this.#exits?.note(site, threads, exports)
      ? this.#stallAtExit(thread, subject)
      : this.#requestAt({ site, address, thread, held }, subject);
    this.#requests[thread] = request;
    const isCall =
      kindOf(site) === pointKind.afterSystemCall && this.#released[thread] !== undefined;
    if (isCall && this.#choices.profile.classOf(site) === 'call')
      this.#released[thread] = undefined;
    const endsTurn = site === pointKind.poll && ++this.#polls % POLLS_PER_TURN === 0;
    return request !== undefined || endsTurn ? 1 : 0;
  }

  #atGoPoint(point: GoPoint, exports: WebAssembly.Exports): boolean {
    const { event, goroutine } = point;
    const current = this.#threads?.current ?? 0;
    const own = (this.#goThreads[current] ??= { isInCall: false });
    const thread = goroutine % GOROUTINE_NUMBERS;
    if (event.name === 'stall') this.#requests[current] = own.request;
    if (event.name === 'yield') this.#stalls.countYield();
    if (event.name === 'unlock') this.#noteMutex(thread, point.address, false);
    if (event.name === 'go') this.#noteBirth(point.address % GOROUTINE_NUMBERS, thread);
    if (this.#run.isPilot) {
      this.#choices.profile.noteTime(this.#run.now());
      this.#choices.profile.hasGoroutines ||= event.name === 'go';
    }
    const subject: Subject = {
      name: () => `goroutine ${goroutine}`,
      place: () => ('place' in event ? event.place : ''),
      systemCall: () => '',
      position: () => positionOfGoroutine(exports, goroutine),
    };
    own.request = event.name === 'exit' ? this.#stallAtExit(thread, subject) : undefined;
    // Libraries start many goroutines, whose stalls keep requests apart. Half of the seeds have none.
    const skipsStarts = !this.#run.isPilot && this.#choices.strategy.salt < 0;
    if ('kind' in event && !(skipsStarts && (event.name === 'go' || event.name === 'start'))) {
      // Channels and the like exist to be shared, so they all count as one word.
      const address = event.name === 'access' || event.name === 'lock' ? point.address : 0;
      const visit = {
        site: point.site | event.kind,
        address,
        thread,
        held: this.#held[thread] ?? [],
      };
      visit.site |= this.#marksOf(visit);
      this.#run.mix(visit.site ^ (thread << 24));
      own.request = this.#requestAt(visit, subject);
      if (event.name === 'lock') this.#noteMutex(thread, address, true);
    }
    return own.request !== undefined;
  }

  #noteMutex(thread: number, address: number, isTaken: boolean): void {
    const others = (this.#held[thread] ?? []).filter((mutex) => mutex !== address);
    this.#held[thread] = isTaken ? [...others, address] : others;
    this.#released[thread] = isTaken ? undefined : address;
    if (this.#held[thread].length === 0) this.#choices.strategy.staleReads?.noteUnlock(thread);
  }

  /** All places that take a lock report the same site, so its context tells them apart. */
  #marksOf({ site, address, thread, held }: Visit): number {
    if (kindOf(site) !== pointKind.lock) return 0;
    if (held.some((mutex) => mutex !== address)) return NESTED_LOCK;
    return this.#released[thread] === address ? RETAKEN_LOCK : 0;
  }

  #requestAt(visit: Visit, subject: Subject): Request | undefined {
    const { site, address, thread } = visit;
    const { profile, strategy } = this.#choices;
    if (this.#run.isPilot) {
      return profile.note(visit, () => subject.systemCall(site)) ? 'hand-over' : undefined;
    }
    strategy.groups?.note(thread, site);
    const role = strategy.staleReads?.note(visit);
    if (role !== undefined) return this.#stallAs(role, visit, subject);
    const visits = this.#choices.visitsOf(thread, site, address);
    if (visits === null) return undefined;
    const injection = visits.point.next(strategy.stallsAt(visit, ++visits.count));
    const hasEndedStall = this.#stalls.countPoint();
    if (injection === undefined) return hasEndedStall ? 'hand-over' : undefined;
    const limits = strategy.limitsOf(visit, injection.random);
    return this.#inject(injection, subject, subject.place(site), limits, address);
  }

  #stallAs(role: Role, { thread, site }: Visit, subject: Subject): Stall | undefined {
    const event = `thread ${thread} as a ${role}`;
    const injection = this.#life.node
      .faultPoint({ family: 'threads', kind: 'stall', event })
      .next(true);
    if (injection === undefined) return undefined;
    const limits = this.#choices.strategy.limitsOfRole(role, injection.random);
    return this.#inject(injection, subject, subject.place(site), limits);
  }

  #stallAtExit(thread: number, subject: Subject): Stall | undefined {
    if (this.#run.isPilot) return this.#stalls.create(subject.name(), 0, exitLimits);
    const { node } = this.#life;
    const event = `exit of thread ${thread}`;
    const point = node.faultPoint({ family: 'threads', kind: 'stall', event });
    const injection = point.next(node.random('exits').chance(EXIT_STALL_CHANCE));
    if (injection === undefined) return undefined;
    const limits = pickExitLimits(injection.random);
    return this.#inject(injection, subject, 'before the process exits', limits);
  }

  #wakesSpuriously(threads: ScheduledThreads): boolean {
    const event = `wait of thread ${threads.current}`;
    const point = this.#life.node.faultPoint({ family: 'threads', kind: 'wake-up', event });
    const injection = point.next(this.#choices.strategy.wakesSpuriously());
    injection?.describe(`${nameOf(threads)} wakes spuriously from a condition variable`, () =>
      positionIn(this.#life),
    );
    return injection !== undefined;
  }

  #inject(
    injection: Injection,
    subject: Pick<Subject, 'name' | 'position'>,
    place: string,
    wanted: StallLimits,
    address = 0,
  ): Stall {
    const limits = { ...wanted, ms: this.#budget.take(wanted.ms) };
    const name = subject.name();
    injection.describe(`${name} stalls ${place}, ${describeLimits(limits)}`, () =>
      subject.position(),
    );
    return this.#stalls.create(name, address, limits);
  }
}

function nameOf(threads: ScheduledThreads | undefined): string {
  return threads?.nameOf(threads.current) ?? 'the main thread';
}
