import { isFault } from '../abi/fault.ts';
import { openReadOnlyDisk } from '../disk/index.ts';
import type { WorkerOutcome } from '../common/protocol.ts';
import { waitForListener } from '../net/directory/wait-for-listener.ts';
import type { Stack } from '../net/stack.ts';
import { Lifecycle } from '../stack/lifecycle.ts';
import { prerequisitesOf, type Prerequisite } from '../stack/order.ts';
import type { InputSource, OutputSink } from '../wasi/standard-streams.ts';
import { alwaysReady } from '../wasi/io.ts';
import { Outside } from '../wasi/outside.ts';
import { Mounts, type Mounted } from '../worker/mounts.ts';
import { startNode, type NodeParts, type RunningNode } from '../worker/run-node.ts';
import { DiskErrors } from './disk/errors.ts';
import { createSimDisk, openTemporaryDisk, type DiskImage } from './disk/index.ts';
import { explainLosses } from './disk/losses.ts';
import { OnDemand } from './disk/on-demand.ts';
import { formatDuration } from './duration.ts';
import { SimulationError } from './error.ts';
import { causeOfDeath, crashSignals, isUncaught } from './evidence/cause.ts';
import { Evidence, type EndedStack } from './evidence/index.ts';
import { Transcript } from './evidence/transcript.ts';
import { whyUnmet } from './expectation.ts';
import { CHANGE_OF_PEER } from './fault-storm.ts';
import { Machine } from './machine.ts';
import { freeEndedPrograms } from './memory.ts';
import type { FaultPoint, Life, SimDisk } from './model.ts';
import type { Random } from './random.ts';
import { Restarter } from './restarts.ts';
import type { Failure, ThreadStack } from './result.ts';
import type { Run } from './run.ts';
import { listenToSanitizers } from './sanitizers.ts';
import type { NodeSetup } from './setup.ts';
import { FAULT_INDENT, formatFaultStacks, hasNames, SOURCE_LINE, type Symbols } from './stacks.ts';

/** The least time for which a node is down after each kind of crash, in milliseconds. */
const leastDowntimeMs = { kill: 1, power: 50 } as const;

/** Workloads start this much later than the others, as a test starts after its servers, in milliseconds. */
const WORKLOAD_DELAY_MS = 10;

/** What a program may write at once. Its output never blocks. */
const OUTPUT_ROOM = 1 << 20;

const SIGABRT = 6;

/** The default reason of an abort would capture a stack each time. */
const endOfLife = new DOMException('the node has ended', 'AbortError');

const noInput: InputSource = { ...alwaysReady, take: () => undefined };

/** The two kinds of crash. */
export type Crash = keyof typeof leastDowntimeMs;

/** What a node holds from one start to the next. */
interface Current {
  readonly life: Life;
  readonly end: AbortController;
  running?: RunningNode;
  stack?: Stack;
  mounts?: Mounts;
  /** A program can crash only while it runs. */
  state: 'starting' | 'running' | 'exited' | 'crashed';
  readonly evidence: Evidence;
  /** What waits for its stacks. Undefined once they are unwound. */
  onunwound: (() => void)[] | undefined;
}

/** A machine that runs a program, and restarts it on the same disks after a crash. */
export class ProgramNode extends Machine {
  /** What keeps it from starting, in words. */
  obstacle: string | undefined;
  readonly #exit = Promise.withResolvers<undefined>();
  readonly #announcement = Promise.withResolvers<undefined>();
  readonly #setup: NodeSetup;
  readonly #lifecycle: Lifecycle;
  readonly #restarter: Restarter;
  readonly #disks = new Map<string, SimDisk>();
  readonly #crashPoints = new Map<string, readonly [FaultPoint, FaultPoint]>();
  readonly #transcript: Transcript | undefined;
  readonly #onDemand: OnDemand | undefined;
  #current: Current | undefined;
  /** That of the last life, unless the node was down at the end of the run. */
  #evidence: Evidence | undefined;
  /** How many nodes had exited before it. */
  #exitOrder = 0;
  #lives = 0;
  #hasLostPower = false;

  constructor(run: Run, setup: NodeSetup) {
    super(run, setup.name, setup.number, setup.isWorkload);
    this.#setup = setup;
    this.#restarter = new Restarter(this, setup.restart);
    const { expectation, fileSource } = run.setup;
    if (run.isObserved || expectation) this.#transcript = new Transcript();
    this.#onDemand = fileSource && new OnDemand(fileSource);
    this.#lifecycle = new Lifecycle(run.clock, () => {
      this.#exit.resolve(undefined);
      run.nodeExited();
    });
  }

  get symbols(): Symbols {
    return this.#setup.symbols;
  }

  /** All that it has printed, if the run is observed or has an expectation. */
  get transcript(): string {
    return this.#transcript?.text ?? '';
  }

  /** Whether its program has exited for good. */
  get hasExited(): boolean {
    return this.#lifecycle.isOver;
  }

  /** The file systems of its program. While it is down, these are only the disks that survive. */
  get mounts(): Mounts | undefined {
    const mounts = this.#current?.state === 'crashed' ? undefined : this.#current?.mounts;
    if (mounts !== undefined || !this.#disks.has('/')) return mounts;
    const { engine } = this.run;
    return new Mounts(
      Array.from(this.#disks, ([path, disk]) => ({
        path,
        disk: disk.view(engine),
        readOnly: true,
      })),
    );
  }

  /** The changes to its disks that a power loss could undo now, in words. */
  get unsynced(): string[] {
    return [...this.#disks.values()].flatMap((disk) => disk.unsynced());
  }

  /** How often it has started. */
  get lives(): number {
    return this.#lives;
  }

  /** Whether its program has begun and not ended. */
  get isRunning(): boolean {
    return this.#current?.state === 'running';
  }

  /** Starts the program for the first time, once the nodes that it waits for are ready. */
  async boot(): Promise<void> {
    for (const mount of this.#setup.mounts) {
      if (!('image' in mount) || !mount.isPersistent) continue;
      this.#disks.set(mount.path, createSimDisk(this, mount.path, mount.image));
    }
    const start = this.#hold();
    const { clock } = this.run;
    const { readyOutput } = this.#setup;
    if (readyOutput !== undefined) {
      this.run.lines.listen((line, node) => {
        if (node === this.name && line.includes(readyOutput)) this.#announcement.resolve(undefined);
      });
    }
    for (const { obstacle, wait } of this.#prerequisites()) {
      this.obstacle = obstacle;
      await wait();
    }
    this.obstacle = undefined;
    this.#takeOverDisks();
    // Among themselves, servers and workloads start in any order.
    clock.after((this.isWorkload ? WORKLOAD_DELAY_MS : 0) + this.random('boot').fraction(), start);
  }

  #prerequisites(): Prerequisite[] {
    const { clock, nodes } = this.run;
    const { network } = this.run.setup;
    const { waitFor, description } = this.#setup;
    const domain = description.domain ?? `${network}.internal`;
    const locks = this.run.network.directory.withListeners;
    const after = nodes.map(({ name }) => name).filter((name) => this.#setup.after.includes(name));
    const named = (name: string): ProgramNode => {
      const node = nodes.find((each) => each.name === name);
      if (node === undefined) throw new SimulationError(`no node is named "${name}"`);
      return node;
    };
    return prerequisitesOf(
      { after, waitFor, needs: [] },
      {
        exited: (name) => named(name).#exit.promise,
        listening: (endpoint) => waitForListener(network, { ...endpoint, domain, clock, locks }),
        ready: (name) => named(name).#announcement.promise,
        listensEarly: (host) =>
          nodes.some((node) => node.name === host && node.#setup.readyOutput !== undefined),
      },
    );
  }

  /** Gives each named disk the contents that the last node to exit has left on a disk of that name. */
  #takeOverDisks(): void {
    const earlier = this.run.nodes
      .filter(({ hasExited }) => hasExited)
      .sort((a, b) => a.#exitOrder - b.#exitOrder)
      .flatMap((node) => node.#namedDisks());
    for (const { name, path, image } of this.#namedDisks()) {
      const last = earlier.findLast((each) => each.name === name);
      if (last === undefined) continue;
      this.#disks.set(path, createSimDisk(this, path, image.over(last.disk.image(), last.image)));
    }
  }

  /** Each has the image that this node was given for it. */
  #namedDisks(): { name: string; path: string; image: DiskImage; disk: SimDisk }[] {
    const { description, mounts } = this.#setup;
    return mounts.flatMap(({ path, ...mount }) => {
      const given = path === '/' ? description : description.mounts.find((it) => it.path === path);
      const [name, disk] = [given?.disk, this.#disks.get(path)];
      return name && disk && 'image' in mount ? { name, path, image: mount.image, disk } : [];
    });
  }

  override crashPoint(event: string): boolean {
    if (!this.isRunning || this.isWorkload) return this.#current?.state === 'crashed';
    let points = this.#crashPoints.get(event);
    if (points === undefined) {
      const point = (kind: Crash): FaultPoint => this.faultPoint({ family: kind, kind, event });
      this.#crashPoints.set(event, (points = [point('kill'), point('power')]));
    }
    const [kill, power] = [points[0].next(), points[1].next()];
    const fault = power ?? kill;
    if (fault === undefined) return false;
    const kind = fault === power ? 'power' : 'kill';
    // A quick restart meets the messages that were meant for the last life.
    const least = leastDowntimeMs[kind];
    const isQuick = event === CHANGE_OF_PEER || fault.random.chance(0.3);
    const ms = isQuick ? least : this.run.faultTimes.pick(fault.random, least);
    const what = kind === 'kill' ? 'killed' : 'power loss';
    const text = `${what}, and restarted after ${formatDuration(ms)}`;
    const describe = (losses: readonly string[]): void =>
      fault.describe(text, () => formatLosses(losses));
    this.run.healAfter(ms, this.crash(kind, fault.random, describe));
    return true;
  }

  /**
   * Ends the program now. Returns what restarts it.
   *
   * @param describe - gets what the disks have lost, before anything is recorded
   */
  crash(kind: Crash, random: Random, describe?: (losses: readonly string[]) => void): () => void {
    const current = this.#current;
    if (this.hasExited || this.run.isOver) return () => undefined;
    const wasUp = current?.state === 'starting' || current?.state === 'running';
    if (current !== undefined) current.state = 'crashed';
    const { isObserved } = this.run;
    const wasDurable = isObserved && kind === 'power' ? this.unsynced.length === 0 : undefined;
    const losses = [...this.#disks.values()].flatMap((disk) => disk.crash(kind, random));
    const lines = isObserved ? explainLosses(losses, wasDurable) : [];
    describe?.(kind === 'power' ? [...lines, ...this.run.network.halfOpenWithout(this)] : lines);
    for (const { text } of losses) this.record('disk', text);
    if (kind === 'power') {
      this.#hasLostPower = true;
      this.run.network.powerOff(this);
    } else {
      // Linux closes the sockets of a killed process as it does at an exit.
      void current?.stack?.close('exit');
    }
    if (wasUp) this.record('exit', kind === 'kill' ? 'killed' : 'power loss');
    for (const model of this.run.models) model.crashed?.(this, kind);
    if (wasUp) this.#noteEnd(current.life);
    if (wasUp) this.#restarter.ended();
    current?.end.abort(endOfLife);
    current?.running?.kill();
    return this.#hold();
  }

  /** Ends the program at the end of the run. Resolves when its stacks are unwound. */
  async stop(): Promise<void> {
    const current = this.#current;
    if (current === undefined) return;
    if (current.state !== 'crashed') this.#evidence = current.evidence;
    current.state = 'crashed';
    current.end.abort(endOfLife);
    current.running?.kill();
    await current.running?.ended;
  }

  /** Adds a stack that the end of the current life is not going to unwind. */
  noteStack(error: Error, thread: string): void {
    this.#current?.evidence.noteStack({ error, thread });
  }

  /** Where the threads of the last life were at its end. */
  stacks(): ThreadStack[] {
    const stacks = this.#resolve(this.#evidence?.stacks() ?? []);
    // After the return from `main`, only the C library is left.
    const isOwn = stacks.some(({ frames }) => SOURCE_LINE.test(frames));
    const goroutines = this.#evidence?.goroutines() ?? [];
    return [
      ...(isOwn || !this.symbols.hasSourceLines ? stacks : []),
      ...goroutines.map((stack) => ({ node: this.name, ...stack })),
    ];
  }

  /**
   * Finds out where the program is now. The text is there at the end of the current life, which unwinds
   * its stacks. From then on, nothing keeps the life's memory.
   */
  position(): { readonly text: string } {
    const [error, current] = [new Error('a fault'), this.#current];
    const goroutines = current?.evidence.go?.position() ?? [];
    const position = { text: '' };
    const describe = (): void => {
      const isInGo = error.stack?.includes('.enterKernel') === true;
      const running = isInGo ? [] : this.#resolve([{ error, thread: undefined }]);
      // A crash between two steps finds all threads waiting.
      const waiting = (): ThreadStack[] => this.#resolve(current?.evidence.stacks() ?? []);
      position.text = formatFaultStacks(
        running.length > 0 ? running : [...goroutines, ...waiting()],
      );
    };
    if (current?.onunwound?.push(describe) === undefined) describe();
    return position;
  }

  /** What its program has written to `stdout` and not flushed. */
  unflushed(): string {
    return this.#evidence?.unflushed() ?? '';
  }

  /** The exception that may explain its failure. */
  exceptionOf({ kind, message, cause = message, stacks }: Failure): Failure['exception'] {
    const isCaught = !isUncaught(cause) && !stacks[0]?.frames.includes('std::terminate');
    if (isCaught && kind !== 'status') return undefined;
    const frames = this.stackOf(this.#evidence?.throws.originOf(isCaught ? 'last' : 'fatal'));
    return frames === '' ? undefined : { frames, isCaught };
  }

  #resolve(stacks: readonly EndedStack[]): ThreadStack[] {
    const all = stacks.flatMap(({ error, thread }) => {
      const frames = this.stackOf(error);
      return frames === '' ? [] : { node: this.name, ...(thread && { thread }), frames };
    });
    // A thread that is starting or ending has only the frames of a shared kernel, which have no names.
    const named = all.filter(({ frames }) => hasNames(frames));
    return named.length > 0 || this.symbols.hasSourceLines ? named : all;
  }

  /** The frames of the node's programs in an error's stack. */
  stackOf(error: unknown): string {
    return this.#setup.symbols.stackOf(error);
  }

  protected override compile(bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module> {
    return super.compile(bytes).finally(() => this.#setup.symbols.add(bytes));
  }

  /** Keeps the node down. It starts when the result has been called, and all others like it. */
  #hold(): () => void {
    const release = this.#lifecycle.hold(() => this.#start());
    this.#lifecycle.exited();
    const { running } = this.#current ?? {};
    return () => {
      void Promise.resolve(running?.ended).then(() => {
        this.run.loop.at(this.run.now(), this.name, release);
      });
    };
  }

  #start(): void {
    if (this.run.isOver) return;
    this.#lifecycle.began();
    this.#restarter.began();
    if (this.#hasLostPower) this.reboot();
    this.#hasLostPower = false;
    this.run.lines.restart(this.name);
    this.record('start', this.#lives === 0 ? 'start' : 'restart');
    const evidence = new Evidence({
      isObserved: this.run.isObserved,
      isOver: () => this.run.isOver,
      instantiated: (exports) => {
        freeEndedPrograms();
        for (const model of this.run.models) model.instantiated?.(life, exports);
        this.run.profiles.watch(exports, end.signal);
        listenToSanitizers(exports, {
          print: (bytes) => this.print('stderr', bytes),
          fail: (message) => {
            if (!end.signal.aborted) this.run.failWith('trap', this, message);
          },
        });
      },
      unwound: () => {
        for (const model of this.run.models) model.unwound?.(life);
      },
      output: () => this.output,
      childCrashed: (name, cause, { error, thread }) =>
        this.run.childCrashed(this, name, cause, () => `${this.stackOf(error)}\n    in ${thread}`),
    });
    const host = this.createHost({
      onstep: () => this.crashPoint('step'),
      onstackend: (error, thread) => evidence.noteStack({ error, thread }),
    });
    const end = new AbortController();
    const life: Life = {
      node: this,
      number: this.#lives++,
      host,
      signal: end.signal,
      env: { HOSTNAME: this.name, ...this.#setup.description.env },
      mounts: [],
      stackOf: (error) => this.stackOf(error),
      crashPoint: (event) => this.#current !== current || this.crashPoint(event),
      diskErrors: new DiskErrors(() => this.run.now()),
      onDemand: this.#onDemand,
    };
    life.host.observer = evidence;
    const current: Current = { life, end, evidence, state: 'starting', onunwound: [] };
    this.#current = current;
    for (const model of this.run.models) model.start?.(life);
    current.running = startNode(host, () => this.#parts(current));
    void current.running.ended.then(({ outcome }) => {
      end.abort(endOfLife);
      for (const callback of current.onunwound ?? []) callback();
      current.onunwound = undefined;
      // After an exit, it is an injected error in the last write-back.
      if (outcome.reason !== 'error' || current.state === 'exited') return;
      this.run.abort(new SimulationError(`the node "${this.name}" cannot run: ${outcome.message}`));
    });
  }

  #parts(current: Current): NodeParts {
    const { life } = current;
    const { description, program } = this.#setup;
    const outside = new Outside(life.host, () => undefined);
    return {
      program: Promise.resolve(program),
      mounts: this.#mount(life).then((mounts) => (current.mounts = mounts)),
      stack: this.joinNetwork(life.host, description).then((stack) => (current.stack = stack)),
      cli: {
        args: [description.argv0, ...description.args],
        env: Object.entries(life.env),
        cwd: description.cwd ?? '/',
        stdin: noInput,
        stdout: this.#sink(life, 'stdout'),
        stderr: this.#sink(life, 'stderr'),
        terminals: { stdin: false, stdout: false, stderr: false },
      },
      outside,
      files: {},
      outputs: [],
      http: description,
      trace: this.run.traceOf(this),
      onstarted: () => (current.state = 'running'),
      onended: (outcome) => this.#ended(current, outcome, outside.fatalSignal),
    };
  }

  async #mount(life: Life): Promise<Mounts> {
    const { host } = life;
    const all: Mounted[] = [];
    for (const { path, readOnly, ...mount } of this.#setup.mounts) {
      if ('tree' in mount) {
        const tree = mount.tree();
        // The caller can still read it when the loop has stopped.
        const read: typeof tree.read = (...range) =>
          this.run.isOver ? tree.read(...range) : host.external(tree.read(...range));
        all.push({ path, readOnly, disk: openReadOnlyDisk(host, { ...tree, read }) });
      } else {
        const opening = this.#disks.get(path)?.open(life);
        const disk = await (opening ?? openTemporaryDisk(life, path, mount.image));
        all.push({ path, readOnly, disk });
      }
    }
    return new Mounts([...all, ...life.mounts]);
  }

  #sink(life: Life, stream: 'stdout' | 'stderr'): OutputSink {
    return {
      ...alwaysReady,
      room: () => OUTPUT_ROOM,
      write: (bytes) => {
        if (life.signal.aborted) return;
        if (!this.run.isOver) this.#transcript?.write(bytes);
        this.#current?.evidence.go?.lastWords.write(bytes);
        this.print(stream, bytes);
        life.crashPoint('output');
      },
    };
  }

  #noteEnd(life: Life): void {
    for (const model of this.run.models) model.end?.(life);
  }

  #ended(current: Current, outcome: WorkerOutcome, signal: number | undefined): void {
    if (current.state !== 'running') return;
    current.state = 'exited';
    const status = outcome.reason === 'exit' ? outcome.status : undefined;
    this.record('exit', status === undefined ? 'trap' : `status ${status}`);
    const { expectation } = this.run.setup;
    const isJudged = expectation !== undefined && status !== undefined && signal === undefined;
    const unmet = isJudged ? whyUnmet(expectation, status, this.transcript) : undefined;
    const causeInGo = status ? current.evidence.go?.lastWords.causeOf(status) : undefined;
    // Go's runtime exits where other programs trap or abort.
    const isOrderly =
      status !== undefined && (crashSignals[signal ?? 0] ?? causeInGo) === undefined;
    this.#restarter.ended();
    const pauseMs = isOrderly ? this.#restarter.pauseAfter(status) : undefined;
    if (pauseMs !== undefined) {
      this.#noteEnd(current.life);
      this.run.clock.after(pauseMs, this.#hold());
      return;
    }
    const hint = isOrderly ? this.#restarter.hintAfter(status) : undefined;
    if (unmet !== undefined) {
      this.run.failWith('status', this, unmet, causeInGo, hint);
      return;
    }
    if (status === 0 || isJudged) {
      this.#noteEnd(current.life);
      this.#exitOrder = this.run.nodes.filter(({ hasExited }) => hasExited).length;
      this.#lifecycle.exited();
      return;
    }
    const message = 'message' in outcome ? outcome.message : '';
    const { explainExit, explainAbort } = current.life.diskErrors;
    const hasAborted = signal === SIGABRT && !isFault(message);
    const isExplained = status === undefined ? hasAborted && explainAbort : explainExit;
    if (isExplained && !this.run.endsWith(this)) {
      this.#noteEnd(current.life);
      // As a supervisor does with a server that gives up on a failing disk.
      const ms = this.run.faultTimes.pick(this.random('supervisor'), leastDowntimeMs.kill);
      this.run.healAfter(ms, this.#hold());
    } else if (status !== undefined) {
      const suffix = signal === undefined ? '' : ` (signal ${signal})`;
      // A handler of SIGABRT that raises it again ends a process without a trap.
      const cause = signal === SIGABRT ? causeOfDeath(undefined, signal, this.output) : undefined;
      this.run.failWith(
        'status',
        this,
        `exited with status ${status}${suffix}`,
        causeInGo ?? cause,
        hint,
      );
    } else if (message.startsWith('deadlock')) {
      this.run.failWith('deadlock', this, message.trimEnd());
    } else {
      const cause = causeOfDeath(message, signal ?? 0, this.output);
      this.run.failWith('trap', this, `trapped: ${message.trimEnd()}`, cause);
    }
  }
}

/** The lines below a power loss in a report. */
export function formatLosses(losses: readonly string[]): string {
  return losses.map((line) => FAULT_INDENT + line).join('\n');
}
