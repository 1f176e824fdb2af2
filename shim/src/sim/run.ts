import type { Clock } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { JsonValue } from '../json.ts';
import { MAX_HOST } from '../net/address.ts';
import type { Trace } from '../wasi/trace.ts';
import { readFileSystem, type SimFileSystem } from './disk/choice.ts';
import { Activity } from './activity.ts';
import { formatDuration } from './duration.ts';
import { realHost } from './engine.ts';
import { FaultSchedule, type FaultSource, type ScheduleOwner } from './fault-schedule.ts';
import { FaultTimes, Timeouts } from './fault-times.ts';
import { Hash } from './hash.ts';
import { Loop } from './loop.ts';
import { Machine } from './machine.ts';
import type { FaultFamily } from './fault-families.ts';
import type { EventCount, Injection, Model, SimNode, SimRun } from './model.ts';
import { models } from './models.ts';
import { SimNetwork } from './network/network.ts';
import { ProgramNode } from './node.ts';
import { OutputLines } from './output-lines.ts';
import { Random } from './random.ts';
import type {
  ChildCrash,
  Failure,
  Fault,
  FaultPlace,
  Restart,
  RunResult,
  ScriptedFault,
  SimEvent,
} from './result.ts';
import type { ReadFiles, RunOptions } from './run-options.ts';
import { FIRST_DAY_MS, WORKLOAD_NODE, type Setup } from './setup.ts';
import { splitTrap } from './stacks.ts';
import { RunProfiles } from './profiles.ts';
import { untestedIn } from './untested.ts';
import { startWorkload, type RunningWorkload } from './workload.ts';

const DAY_MS = 86_400_000;

/** Nodes that have done nothing for this long, and have no timer, are deadlocked. TCP gives up sooner. */
const DEADLOCK_MS = 130_000;

/** The steps and clock readings for which the pilot may go on beyond the time limit. */
const PILOT_OVERTIME = 400_000;

/** The frames that engines record. Programs with processes print them, so it is the same everywhere. */
const STACK_FRAMES = 100;

/** The model of `threads` gives its faults their own positions. */
const familiesWithStacks: readonly FaultFamily[] = ['kill', 'power', 'disk'];

/** The lines of a trace that ask Linux to write data before any sync. */
const DIRECT_WRITE = /^(\[.*?\] )?(sync_file_range\(|(open|fcntl)\w*\(.*\bO_DIRECT\b)/;

type Verdict = Pick<Failure, 'kind' | 'message' | 'cause' | 'hint'> & { readonly node?: SimNode };

/** What a run takes from its simulation. */
export interface RunContext {
  readonly setup: Setup;
  readonly faults: FaultSource;
  readonly timeLimitMs: number;
  /** The CPU time that may pass without a moment at which all nodes wait. */
  readonly livelockMs: number;
  readonly isPilot: boolean;
  readonly learned: Map<string, unknown>;
  readonly heartbeat: (() => void) | undefined;
}

/** One run of one seed: its nodes, its network, and the record of what happens. */
export class Run implements SimRun, ScheduleOwner {
  readonly seed: number;
  readonly setup: Setup;
  readonly fileSystem: SimFileSystem;
  readonly isAlone: boolean;
  readonly isPilot: boolean;
  readonly isObserved: boolean;
  readonly engine: Host = realHost();
  readonly loop: Loop;
  /** Timers that belong to no node. Reading it takes no time. */
  readonly clock: Clock;
  /** The true time at the start, in milliseconds since 1970. */
  readonly epochMs: number;
  readonly schedule: FaultSchedule;
  readonly timeouts: Timeouts;
  readonly faultTimes: FaultTimes;
  readonly network: SimNetwork;
  readonly activity: Activity = new Activity(this);
  readonly lines = new OutputLines();
  readonly nodes: readonly ProgramNode[];
  readonly models: readonly Model[];
  readonly scriptedFaults: ScriptedFault[] = [];
  readonly restarts: Restart[] = [];
  isHealed = false;
  /** Whether the result is decided. Nothing is recorded any more. */
  isOver = false;
  /** The CPU time that the watchdog has measured. */
  cpuMs = 0;
  /** Set in the pilot by a workload that ends earlier in some seeds: the events up to that end. */
  censusFor: ((seed: number) => readonly EventCount[] | undefined) | undefined;
  readonly #context: RunContext;
  readonly #options: RunOptions;
  #hash = new Hash();
  readonly #streams = new Map<string, Random>();
  readonly #faults: Fault[] = [];
  readonly #injectedFamilies = new Set<FaultFamily>();
  /** What adds the stacks to each fault. Those of a kill are known only once they are unwound. */
  readonly #faultStacks: (() => void)[] = [];
  readonly profiles = new RunProfiles();
  readonly #childCrashes: ChildCrash[] = [];
  readonly #coverage = new Map<string, boolean>();
  readonly #untested = new Set<string>();
  /** What ends each lasting fault. */
  readonly #cures = new Set<() => void>();
  /** The nodes whose exit ends the run. */
  readonly #awaited: readonly ProgramNode[];
  #workload: RunningWorkload | undefined;
  #isWorkloadPending: boolean;
  /** The steps and readings with which the pilot reached the time limit. */
  #workAtLimit: number | undefined;
  /** When a program last read its clock, or something was recorded. */
  #activeMs = 0;
  #readings = 0;
  /** The virtual time and the CPU time at which all nodes last waited. */
  #idleMs = 0;
  #cpuAtIdleMs = 0;
  /** When the last timer is due that was set when the nodes had fallen silent. */
  #lastChanceMs = 0;
  #writesDirectly = false;
  #failure: Verdict | undefined;
  #error: Error | undefined;

  constructor(seed: number, context: RunContext, options: RunOptions) {
    const { setup } = context;
    this.seed = seed;
    this.setup = setup;
    const { fileSystem = setup.fileSystem } = options;
    this.fileSystem = readFileSystem(new JsonValue(fileSystem, ['fileSystem']));
    this.#context = context;
    this.#options = options;
    this.isAlone = setup.nodes.length === 1 && setup.workload === undefined;
    this.isPilot = context.isPilot;
    this.isObserved = options.isQuick !== true;
    const loop = (this.loop = new Loop(this.engine, context.heartbeat));
    loop.limitMs = context.timeLimitMs;
    this.clock = {
      now: () => loop.now,
      after: (ms, callback) => {
        const task = loop.at(loop.now + Math.max(ms, 0.1), undefined, callback);
        return () => (task.run = undefined);
      },
    };
    this.epochMs = FIRST_DAY_MS + DAY_MS + this.random('epoch').below(DAY_MS);
    this.schedule = new FaultSchedule(this, context.faults);
    this.timeouts = this.learned('timeouts', () => new Timeouts());
    this.faultTimes = new FaultTimes(seed, this.timeouts);
    this.network = new SimNetwork(setup.network);
    this.nodes = setup.nodes.map((node) => new ProgramNode(this, node));
    for (const node of this.nodes) this.network.add(node);
    this.#isWorkloadPending = setup.workload !== undefined;
    const marked = this.nodes.filter(({ isWorkload }) => isWorkload);
    this.#awaited = marked.length > 0 || this.#isWorkloadPending ? marked : this.nodes;
    this.models = models.map((create) => create(this)).concat(options.model ?? []);
  }

  /** Runs to the end. @throws SimulationError if a node cannot run */
  async execute(): Promise<RunResult> {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = STACK_FRAMES;
    try {
      this.loop.at(0, undefined, () => this.#begin());
      await this.loop.run((due) => this.#proceed(due));
      this.isOver = true;
      const result = this.#result();
      if (this.#options.onstop && this.#error === undefined) {
        await this.#inspect(this.#options.onstop);
      }
      await this.#stopNodes();
      if (this.#error !== undefined) throw this.#error;
      for (const add of this.#faultStacks) add();
      return { ...result, ...(this.#failure && { failure: this.#describe(this.#failure) }) };
    } finally {
      this.isOver = true;
      Error.stackTraceLimit = stackTraceLimit;
      this.engine.close();
    }
  }

  /** Fails a run whose current step would never end. @param error - created on top of its stack */
  interrupt(error: Error): void {
    const node = this.nodes.find(({ name }) => name === this.loop.current?.owner);
    node?.noteStack(error, 'the running thread');
    const why = 'it makes no system call and has no preemption point';
    this.failWith('watchdog', node, `is in a loop that never yields: ${why}`);
  }

  has(family: FaultFamily): boolean {
    return this.setup.families.includes(family);
  }

  hasInjected(family: FaultFamily): boolean {
    return this.#injectedFamilies.has(family);
  }

  now(): number {
    return this.loop.now;
  }

  random(purpose: string): Random {
    let stream = this.#streams.get(purpose);
    if (stream === undefined) {
      this.#streams.set(purpose, (stream = new Random(this.seed, 'run', purpose)));
    }
    return stream;
  }

  learned<Value>(key: string, create: () => Value): Value {
    const { learned } = this.#context;
    if (!learned.has(key)) learned.set(key, create());
    // cast: one model uses each key.
    return learned.get(key) as Value;
  }

  mix(word: number): void {
    if (!this.isOver) this.#hash.word(word);
  }

  /** Adds an event to the hash, and shows it to the observer. */
  record(node: Machine, type: string, text: string, bytes?: Uint8Array, peer?: string): void {
    if (this.isOver) return;
    this.#activeMs = this.loop.now;
    this.#hash.number(this.loop.now).word(node.number).text(type).text(text);
    if (bytes !== undefined) this.#hash.bytes(bytes);
    if (bytes !== undefined && peer !== undefined) this.activity.noteMessage(node, peer, bytes);
    else if (type === 'write' || type === 'sync') this.activity.hasWritten = true;
    if (this.#options.onevent === undefined) return;
    this.#show(node, { type, text, ...(bytes && { bytes: bytes.slice() }), ...(peer && { peer }) });
  }

  /** What shows the system calls of a node, if they are wanted. */
  traceOf(node: Machine): Trace | undefined {
    const { trace, faults } = this.#options;
    // The kernel tells the disk nothing of direct writes, and a verdict on ext4 has to know of them.
    const isJudged = this.isObserved && faults !== undefined && this.fileSystem !== 'strict';
    const packages = trace ?? (isJudged ? ['syscalls'] : undefined);
    const write = (text: string): void => {
      this.#writesDirectly ||= isJudged && DIRECT_WRITE.test(text);
      if (trace) this.#show(node, { type: 'syscall', text });
    };
    // Timers would add steps, so a call is shown only when it returns.
    const clock = { now: () => this.loop.now, after: () => () => undefined };
    return packages && { packages, clock, write };
  }

  injected(place: FaultPlace, family: FaultFamily): Injection['describe'] {
    if (this.isOver) return () => undefined;
    const fault: Fault = { ...place, timeMs: this.loop.now, text: place.kind };
    this.#faults.push(fault);
    this.#injectedFamilies.add(family);
    if (this.isObserved && familiesWithStacks.includes(family)) this.#locate(fault);
    return (text, detail) => {
      Object.assign(fault, { text }, this.isObserved && detail && { detail: detail() });
      const node = this.network.machines.find(({ name }) => name === place.node);
      node?.record('fault', text);
    };
  }

  #locate(fault: Fault): void {
    const position = this.nodes.find(({ name }) => name === fault.node)?.position();
    this.#faultStacks.push(() => {
      const detail = [fault.detail, position?.text].filter(Boolean).join('\n');
      if (detail !== '') Object.assign(fault, { detail });
    });
  }

  /** @param stack - returns the lines that end the report of a trap */
  childCrashed(node: SimNode, process: string, cause: string, stack: () => string): void {
    if (this.isOver) return;
    this.#childCrashes.push({ node: node.name, process, cause: cause.replace(/\n.*/s, '') });
    if (this.setup.failOnChildCrash !== true) return;
    const message = `has a child process, ${process}, that ${cause}`;
    this.failWith('trap', node, this.isObserved ? `${message}\n${stack()}` : message);
  }

  healAfter(ms: number, heal: () => void): void {
    const cure = (): void => {
      if (this.#cures.delete(cure)) heal();
    };
    this.#cures.add(cure);
    if (this.isHealed) this.loop.at(this.loop.now, undefined, cure);
    else if (ms !== Infinity) this.loop.at(this.loop.now + ms, undefined, cure);
  }

  /** Ends all lasting faults, and injects no more. */
  heal(): void {
    this.isHealed = true;
    for (const cure of [...this.#cures]) cure();
    this.network.hurry();
  }

  /** Gives the run more time. */
  extendLimit(ms: number): void {
    this.loop.limitMs += ms;
  }

  fail(node: SimNode | undefined, message: string): void {
    this.failWith('assertion', node, message);
  }

  /** Ends the run with a failure, unless it has ended. */
  failWith(
    kind: Failure['kind'],
    node: SimNode | undefined,
    message: string,
    cause?: string,
    hint?: string,
  ): void {
    if (this.isOver) return;
    // The message of a trap depends on the engine.
    this.#hash.text(kind);
    this.#failure = {
      kind,
      message,
      ...(cause && { cause }),
      ...(hint && { hint }),
      ...(node && { node }),
    };
    this.isOver = true;
    for (const model of this.models) model.fail?.();
  }

  cover(message: string, held: boolean): void {
    if (!this.isOver) this.#coverage.set(message, held || this.#coverage.get(message) === true);
  }

  noteUntested(text: string): void {
    this.#untested.add(text);
  }

  /** Ends the run with an error of its description, or of backtab. */
  abort(error: unknown): void {
    if (this.isOver) return;
    this.#error = error instanceof Error ? error : new Error(String(error));
    this.isOver = true;
  }

  /** Whether the run waits for this node's exit. */
  endsWith(node: ProgramNode): boolean {
    return this.#awaited.includes(node);
  }

  /** Ends the run if no workload is left. */
  nodeExited(): void {
    if (this.#isWorkloadPending || this.#awaited.some(({ hasExited }) => !hasExited)) return;
    // The limit can pass within the last step.
    if (this.loop.now > this.loop.limitMs && !this.isPilot) this.#failAtLimit('');
    for (const model of this.models) model.finish?.();
    this.isOver = true;
  }

  #begin(): void {
    for (const node of this.nodes) node.boot().catch((error: unknown) => this.abort(error));
    const { workload } = this.setup;
    if (workload === undefined) return;
    let number = MAX_HOST;
    while (this.nodes.some((node) => node.number === number)) number--;
    const machine = new Machine(this, WORKLOAD_NODE, number, true);
    this.network.add(machine);
    this.#workload = startWorkload(machine, workload, this.#options.calls);
    void this.#workload.ended.then(() => {
      this.#isWorkloadPending = false;
      this.nodeExited();
    });
  }

  /** Decides whether the next step runs. */
  #proceed(due: number): boolean {
    const { loop } = this;
    if (this.isOver || loop.steps === this.#options.stopAt) return false;
    if (loop.readings !== this.#readings) {
      this.#readings = loop.readings;
      this.#activeMs = loop.now;
    }
    if (due > loop.now) {
      this.#idleMs = due;
      this.#cpuAtIdleMs = this.cpuMs;
    }
    const time = Math.max(due, loop.now);
    if (!this.isHealed && time >= this.#context.timeLimitMs / 2) {
      const healAt = Math.max(loop.now, this.#context.timeLimitMs / 2);
      this.isHealed = true;
      loop.at(healAt, undefined, () => this.heal());
      return true;
    }
    if (this.#isDeadlocked(due)) {
      const message = 'deadlock: every node waits, and no timer or message is left to wake one';
      this.failWith(
        'deadlock',
        undefined,
        message + this.#waiting(),
        undefined,
        this.#clientHint(true),
      );
    } else if (time > loop.limitMs && !this.#hasOvertime()) {
      this.#failAtLimit(this.#waiting());
    } else if (this.cpuMs - this.#cpuAtIdleMs > this.#context.livelockMs) {
      this.#failAsLivelock();
    } else {
      this.#hash.number(time);
    }
    return this.#failure === undefined;
  }

  /** Computing takes almost no virtual time, so the time limit could be hours away. */
  #failAsLivelock(): void {
    // A replay is ended at another step, and must have the same hash.
    this.#hash = new Hash().number(this.seed).number(this.#idleMs);
    const message =
      "livelock: the nodes compute without waiting, far longer than without faults; if they need that long, raise the watchdog's limit";
    this.failWith('watchdog', undefined, message);
  }

  #failAtLimit(detail: string): void {
    const limit = formatDuration(this.loop.limitMs);
    const origin = this.setup.timeLimitMs === undefined ? ' (the default time limit)' : '';
    const message = `the run did not end within ${limit} of virtual time${origin}${detail}`;
    this.failWith('time-limit', undefined, message, undefined, this.#clientHint(false));
  }

  #clientHint(isDeadlock: boolean): string | undefined {
    if (this.setup.workload !== undefined || this.nodes.some(({ isWorkload }) => isWorkload))
      return undefined;
    return isDeadlock || this.activity.hasServer()
      ? 'This run has no workload. If its servers wait for clients, add --workload redis, http or a module (API: workload), or a node with "workload": true.'
      : undefined;
  }

  /** Whether nothing has happened for long, and only the network stacks' own timers are left. */
  #isDeadlocked(due: number): boolean {
    const { loop } = this;
    if (due === Infinity) return true;
    if (loop.now - this.#activeMs < DEADLOCK_MS) return false;
    // Any timer that is set now gets its chance. The stacks' own keep coming without any effect.
    if (this.#lastChanceMs < this.#activeMs + DEADLOCK_MS) this.#lastChanceMs = loop.lastDue();
    return loop.now > this.#lastChanceMs;
  }

  /** The default limit comes from the pilot, so a program that mostly sleeps gets all the time it needs. */
  #hasOvertime(): boolean {
    if (!this.isPilot || this.setup.timeLimitMs !== undefined) return false;
    const work = this.loop.steps + this.loop.readings;
    this.#workAtLimit ??= work;
    return work - this.#workAtLimit < PILOT_OVERTIME;
  }

  /** Names what has kept the run from ending. */
  #waiting(): string {
    const late = this.nodes.find(({ obstacle }) => obstacle !== undefined);
    if (late) return `; ${late.name} has not started, because ${late.obstacle}`;
    const names = this.#awaited.filter(({ hasExited }) => !hasExited).map(({ name }) => name);
    if (this.#isWorkloadPending)
      names.push(`${WORKLOAD_NODE}, which may only await what \`world\` provides`);
    if (this.nodes.length === 1 && !this.#isWorkloadPending) return '';
    const hint =
      this.#awaited === this.nodes ? '. Mark the nodes that end a run with "workload": true' : '';
    return `; it waits for ${names.join(', ')}${hint}`;
  }

  #show(node: Machine, event: Omit<SimEvent, 'step' | 'timeMs' | 'node'>): void {
    if (this.isOver) return;
    const { steps: step, now: timeMs } = this.loop;
    try {
      this.#options.onevent?.({ step, timeMs, node: node.name, ...event });
    } catch (error) {
      // It would otherwise pass for a trap of the program.
      this.abort(error);
    }
  }

  #result(): RunResult {
    const profiles = this.profiles.finish();
    return {
      seed: this.seed,
      hash: this.#hash.toString(),
      ...(this.fileSystem !== 'strict' && { fileSystem: this.fileSystem }),
      timeMs: this.loop.now,
      steps: this.loop.steps,
      faults: this.#faults,
      ...(this.scriptedFaults.length > 0 && { scriptedFaults: this.scriptedFaults }),
      ...(this.restarts.length > 0 && { restarts: this.restarts }),
      coverage: [...this.#coverage],
      ...(profiles.length > 0 && { profiles }),
      childCrashes: this.#childCrashes,
      untested: [...untestedIn(this, this.#injectedFamilies), ...this.#untested],
      empty: this.activity.signsOfEmptiness(),
    };
  }

  #describe({ node, ...failure }: Verdict): Failure {
    const involved = this.nodes.filter((each) => node === undefined || each === node);
    let stacks = this.isObserved ? involved.flatMap((each) => each.stacks()) : [];
    let { message } = failure;
    if (node !== undefined && (failure.kind === 'trap' || failure.kind === 'deadlock')) {
      const { message: cause, ...trapped } = splitTrap(message);
      const others = stacks.filter(({ thread }) => thread !== trapped.thread);
      // The frames of a deadlock are those of whichever thread was the last to wait, even the kernel's.
      if (trapped.frames !== '' && failure.kind === 'trap')
        stacks = [{ node: node.name, ...trapped }, ...others];
      message = cause;
    }
    // A client's failure is often explained by what a server has printed.
    const printing = this.network.machines.filter(({ output }) => output !== '');
    const output = Object.fromEntries(printing.map((each) => [each.name, each.output]));
    const described = {
      ...failure,
      message,
      ...(node && { node: node.name }),
      stacks,
      output,
    };
    if (!this.isObserved) return described;
    for (const { name, transcript } of this.nodes) if (transcript) output[name] = transcript;
    const buffers = this.nodes.map((each) => [each.name, each.unflushed()] as const);
    const unflushed = Object.fromEntries(buffers.filter(([, text]) => text !== ''));
    const exception = node && involved[0]?.exceptionOf(described);
    const direct = this.#writesDirectly && { writesDirectly: true };
    return { ...described, unflushed, ...(exception && { exception }), ...direct };
  }

  /** Lets the caller read the disks. No step runs meanwhile. */
  async #inspect(onstop: NonNullable<RunOptions['onstop']>): Promise<void> {
    const named = (name: string): ProgramNode | undefined =>
      this.nodes.find((node) => node.name === name);
    const read: ReadFiles = async (name, path) => await named(name)?.mounts?.read([path]);
    await onstop(read, (name) => named(name)?.unsynced ?? []).catch((error: unknown) => {
      this.#error = error instanceof Error ? error : new Error(String(error));
    });
  }

  /** Unwinds all stacks, without which the engine would keep the programs' memories. */
  async #stopNodes(): Promise<void> {
    this.#workload?.stop();
    const state = { isStopped: false };
    void Promise.all(this.nodes.map((node) => node.stop())).then(() => (state.isStopped = true));
    await this.loop.run(() => !state.isStopped);
  }
}
