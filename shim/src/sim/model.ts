/**
 * What a fault model sees of a run. A model takes all its randomness and all its decisions from here,
 * so that a run can be replayed from its seed, and shrunk by leaving faults out.
 */
import type { Disk } from '../disk/index.ts';
import type { Host } from '../host/host.ts';
import type { Mounted } from '../worker/mounts.ts';
import type { SimFileSystem } from './disk/choice.ts';
import type { DiskErrors } from './disk/errors.ts';
import type { DiskImage } from './disk/image.ts';
import type { Loss } from './disk/losses.ts';
import type { OnDemand } from './disk/on-demand.ts';
import type { FaultFamily } from './fault-families.ts';
import type { Random } from './random.ts';
import type { Rules } from './rules.ts';

/** One kind of fault, and the events at which it can happen. */
export interface FaultKind {
  readonly family: FaultFamily;
  /** Such as `partition` or `sync-error`. */
  readonly kind: string;
  /** What is counted, such as `write`, `sync` or `message`. */
  readonly event: string;
  /**
   * The most faults of this kind that a run expects on one node; the default is 4. Each seed turns the
   * kind off, or picks a number up to this, and spreads it over the events of the pilot run.
   */
  readonly most?: number;
}

/** The events of one kind on one node in a whole run. */
export interface EventCount extends FaultKind {
  readonly node: string;
  readonly count: number;
}

/** A fault that happens now. */
export interface Injection {
  /** The source of its parameters. It is the same whichever other faults are left out. */
  readonly random: Random;
  /**
   * Says what it does, for the report and the timeline: `fsync of /log fails with EIO`. Call it once.
   *
   * @param detail - more lines, such as a stack. It is called only if {@link SimRun.isObserved}, and is
   *   not hashed.
   */
  describe(text: string, detail?: () => string): void;
}

/** The events of one {@link FaultKind} on one node, counted over all its lives. */
export interface FaultPoint {
  /**
   * Counts an event, and returns the fault that happens at it, if any. It is cheap.
   *
   * @param wanted - makes the model decide instead of the seed's plan. An explicit list overrides it.
   */
  next(wanted?: boolean): Injection | undefined;
}

/** A node of the run, across its restarts. */
export interface SimNode {
  readonly name: string;
  readonly run: SimRun;
  /** Whether it is marked as a workload, and so is never killed. A single program is not. */
  readonly isWorkload: boolean;
  /** The node's stream for a purpose. Each call with the same purpose returns the same object. */
  random(purpose: string): Random;
  /** Returns the same object for the same kind and event. It never fires unless its family is on. */
  faultPoint(kind: FaultKind): FaultPoint;
  /**
   * Adds an event to the hash and the timeline. Nothing in it may depend on the engine.
   *
   * @param type - such as `write`, `sync` or `switch`
   * @param bytes - hashed immediately, and copied only for an observer
   */
  record(type: string, text: string, bytes?: Uint8Array): void;
}

/** A file of the simulator that a program has opened for writing. */
export interface OpenFile {
  readonly take: (bytes: Uint8Array) => void;
  readonly close: () => void;
}

/** A node from one start to its exit or crash. */
export interface Life {
  readonly node: SimNode;
  /** 0 for the first life. */
  readonly number: number;
  /** Its timers and tasks end with the life. It is also the key of `perHost` state. */
  readonly host: Host;
  /** Aborted at the end of the life. */
  readonly signal: AbortSignal;
  /** The frames of the node's programs in an error's stack, one a line, with source positions. */
  stackOf(error: unknown): string;
  /** The program's environment, which {@link Model.start} may change. */
  readonly env: Record<string, string>;
  /** Further mounts, to which {@link Model.start} may add. */
  readonly mounts: Mounted[];
  /** A file beside that of the assertions, which {@link Model.start} may set. */
  extraFile?: { readonly name: string; open(): OpenFile };
  /**
   * Offers a moment for `kill` and `power`, such as before a `write` or after a `sync`.
   *
   * @returns whether the life is over; {@link SimDisk.crash} has then been called
   */
  crashPoint(event: string): boolean;
  /** The I/O errors that the program was given. A server that exits because of one is restarted. */
  readonly diskErrors: DiskErrors;
  /** Present in a run that finds out which files a test needs. */
  readonly onDemand?: OnDemand | undefined;
  /** Told of each `fsync`, and each change of a name or of a named file. {@link Model.start} may set it. */
  ondiskcall?: (call: string, paths?: readonly string[], bytesOrSize?: Uint8Array | number) => void;
}

/** One run of one seed. */
export interface SimRun {
  readonly seed: number;
  /** What holds for all runs. A change of what a replay does must ask for its `rules`. */
  readonly setup: { readonly rules: Rules; readonly processors: number };
  readonly fileSystem: SimFileSystem;
  readonly nodes: readonly SimNode[];
  /** Whether it has one node, and no JavaScript workload. */
  readonly isAlone: boolean;
  /** Whether this is the run without faults that comes before all others, and counts events. */
  readonly isPilot: boolean;
  /** Whether someone will read the details of this run. It must not change what happens. */
  readonly isObserved: boolean;
  /** An object that the pilot fills, and that all other runs only read. */
  learned<Value>(key: string, create: () => Value): Value;
  /** Whether this family of faults is on. */
  has(family: FaultFamily): boolean;
  /** Virtual milliseconds since the start. Unlike a host's clock, reading it takes no time. */
  now(): number;
  /** The run's stream for a purpose. Each call with the same purpose returns the same object. */
  random(purpose: string): Random;
  /** Adds an integer to the hash alone, for what is too frequent to be an event. */
  mix(word: number): void;
  /** Whether faults have ended. No fault point fires any more. */
  readonly isHealed: boolean;
  /** Ends a lasting fault after `ms`, or when the run heals if that is sooner. Crashes do not cancel it. */
  healAfter(ms: number, heal: () => void): void;
  /** Ends the run with a failed assertion. Only the first failure counts. */
  fail(node: SimNode | undefined, message: string): void;
  /** Notes a `sometimes` or `reachable` assertion. A search reports those that held in no seed. */
  cover(message: string, held: boolean): void;
  /** Notes what the run could not test. A search reports what all its runs have noted. */
  noteUntested(text: string): void;
}

/** Hooks into a run. models.ts lists what creates them. */
export interface Model {
  /** Called for each life, before its disks are opened and its program is instantiated. */
  start?(life: Life): void;
  /** Called with the exports of each instance, before any of its code runs. */
  instantiated?(life: Life, exports: WebAssembly.Exports): void;
  /** Called when an exit or a signal ends a thread of a program with processes. */
  unwound?(life: Life): void;
  /** Called when the disks have taken a crash, also one of a node that is down. */
  crashed?(node: SimNode, kind: 'kill' | 'power'): void;
  /** Called at the moment of a crash, and of an exit that is no failure. */
  end?(life: Life): void;
  /** Called at the moment of a failure, on the stack that has caused it if that still exists. */
  fail?(): void;
  /** Called when the workloads have ended, before the run's result is decided. */
  finish?(): void;
}

/** A disk that survives its node's restarts. disk/index.ts creates it. */
export interface SimDisk {
  /** Mounts it for a life. The node closes it after an exit, and abandons it after a crash. */
  open(life: Life): Promise<Disk>;
  /** Called at the moment of a crash, before the node abandons the disk. */
  crash(kind: 'kill' | 'power', random: Random): Loss[];
  /** A read-only copy of what a program would read now. Making it does not change the run. */
  view(host: Host): Disk;
  /** What a program would read now, for the next node that uses the disk. */
  image(): DiskImage;
  /** The changes that a power loss could undo now, in words. */
  unsynced(): string[];
}
