/** What a run produces. All of it can be cloned, and all but events can be serialized as JSON. */
import type { SimFileSystem } from './disk/choice.ts';
import type { ProgramProfile } from './profiles.ts';

/** The place of a fault: the nth event of some kind on a node. */
export interface FaultPlace {
  /** The node's name. */
  readonly node: string;
  /** What happens, such as `kill`, `partition` or `clock-jump`. */
  readonly kind: string;
  /** What is counted, such as `write`, `sync` or `message`. */
  readonly event: string;
  /** The number of the event, from 1, over all restarts of the node. */
  readonly index: number;
}

/** A fault that has happened. */
export interface Fault extends FaultPlace {
  /** The virtual time in milliseconds. */
  readonly timeMs: number;
  /** What it did, in words. */
  readonly text: string;
  /** More lines, such as the stack of a stalled thread. */
  readonly detail?: string;
}

/** A fault that a workload has injected, or the end of one. */
export interface ScriptedFault extends Omit<Fault, 'event' | 'index'> {
  /** `kill`, `power`, `partition`, `delay`, `reset`, `clock-jump`, or `end` for the end of a fault. */
  readonly kind: string;
}

/** An exit after which a node was restarted, because `restartOn` names its status. */
export interface Restart extends Pick<Fault, 'node' | 'timeMs' | 'text'> {
  /** The exit status. */
  readonly status: number;
}

/** The ways in which a run can fail. */
export const failureKinds = [
  'status',
  'trap',
  'deadlock',
  'assertion',
  'time-limit',
  'watchdog',
] as const;

/** Where a thread was when its run failed. */
export interface ThreadStack {
  /** The node's name. */
  readonly node: string;
  /** The thread's name or number. It is absent for the main thread. */
  readonly thread?: string;
  /** One line for each function, the innermost first. Programs built with `-g` have source lines. */
  readonly frames: string;
}

/** Why a run failed. */
export interface Failure {
  /** The way in which it failed. */
  readonly kind: (typeof failureKinds)[number];
  /** The node that failed. It is absent if the run as a whole did not end. */
  readonly node?: string;
  /** What happened, in words. */
  readonly message: string;
  /** Why the program has aborted or died of a signal, such as `failed an assertion: …`. */
  readonly cause?: string;
  /** What to do if this is the program's intended behavior. */
  readonly hint?: string;
  /** The threads of the node that failed, or of all nodes. */
  readonly stacks: readonly ThreadStack[];
  /** The last output of the same nodes, by name. */
  readonly output: Readonly<Record<string, string>>;
  /** What C and C++ programs have written to `stdout` and not flushed, by node. */
  readonly unflushed?: Readonly<Record<string, string>>;
  /** The C++ exception that has ended the program, or else the last one before it exited. */
  readonly exception?: {
    /** The stack of its `throw`. */
    readonly frames: string;
    /** Whether the program has handled it. */
    readonly isCaught: boolean;
  };
  /** Whether a replay under ext4's rules has seen `O_DIRECT` or `sync_file_range`. @internal */
  readonly writesDirectly?: boolean;
}

/** A child process that has trapped, or has died of a signal such as SIGABRT or SIGSEGV. */
export interface ChildCrash {
  /** The node's name. */
  readonly node: string;
  /** The process's name. */
  readonly process: string;
  /** What happened, such as `died of SIGSEGV`. */
  readonly cause: string;
}

/** The result of one run. */
export interface RunResult {
  /** The seed of the run. */
  readonly seed: number;
  /** 16 hexadecimal digits that cover the schedule, messages, writes, output and faults, with their times. */
  readonly hash: string;
  /** The virtual time at the end, in milliseconds. */
  readonly timeMs: number;
  /** The number of steps. A step is one task of one node, such as a timer or the arrival of a message. */
  readonly steps: number;
  /** The faults that were injected, in order. */
  readonly faults: readonly Fault[];
  /** The faults that workloads have injected, in order, if any. Shrinking leaves them in. */
  readonly scriptedFaults?: readonly ScriptedFault[];
  /** The restarts that `restartOn` has allowed, in order, if any. */
  readonly restarts?: readonly Restart[];
  /** The rules of its power losses. It is absent for `strict`. */
  readonly fileSystem?: SimFileSystem;
  /** Absent if the run passed. */
  readonly failure?: Failure;
  /** For the message of each `sometimes` or `reachable` assertion, whether it held in this run. */
  readonly coverage: readonly (readonly [message: string, held: boolean])[];
  /** The child processes that have crashed. */
  readonly childCrashes: readonly ChildCrash[];
  /** What the run could not test, in words. */
  readonly untested: readonly string[];
  /** The signs that it has tested nothing, in words, such as a server that exited unused. */
  readonly empty?: readonly string[];
  /** @internal */
  readonly profiles?: readonly ProgramProfile[];
}

/** A run that has failed. */
export type FailedRun = RunResult & {
  /** Why it failed. */
  readonly failure: Failure;
};

/** Whether a run has failed. */
export function hasFailed(result: RunResult): result is FailedRun {
  return result.failure !== undefined;
}

/** The kind of each fault of a run, with `scripted-` before those that a workload has injected. */
export function faultKindsOf({ faults, scriptedFaults = [] }: RunResult): string[] {
  const scripted = scriptedFaults.flatMap(({ kind }) => (kind === 'end' ? [] : `scripted-${kind}`));
  return [...faults.map(({ kind }) => kind), ...scripted];
}

/** Something that happened in a run. */
export interface SimEvent {
  /** The step in which it happened, from 1. */
  readonly step: number;
  /** The virtual time in milliseconds. */
  readonly timeMs: number;
  /** The node's name. */
  readonly node: string;
  /** Such as `start`, `exit`, `fault`, `stdout`, `stderr`, `message`, `receive`, `write`, `sync` or `syscall`. */
  readonly type: string;
  /** What happened, in words. It is empty for output. */
  readonly text: string;
  /** The output, or the payload of a message. */
  readonly bytes?: Uint8Array;
  /** The other node of a message. */
  readonly peer?: string;
}
