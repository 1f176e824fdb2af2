/** A client in JavaScript that runs inside the simulation, on a node of its own. */
import { sleep, within, type Clock } from '../host/clock.ts';
import {
  socketConstructors,
  type SocketConstructors,
} from '../net/direct-sockets/direct-sockets.ts';
import { waitForListener } from '../net/directory/wait-for-listener.ts';
import { NetError } from '../net/errors.ts';
import type { Stack } from '../net/stack.ts';
import { connectSocket } from '../net/tcp/connect.ts';
import { BufferedConnection, type SimConnection } from './connection.ts';
import type { ExplicitFaults } from './explicit-faults.ts';
import type { Machine } from './machine.ts';
import { boot, type Actions } from './recording/actions.ts';
import { recordCalls, repeatCalls } from './recording/calls.ts';
import { recordedRun, type Call, type Recording } from './recording/format.ts';
import type { Run } from './run.ts';

/** The time that an attempt to connect takes before it reaches the network, in milliseconds. */
const CONNECT_MS = 0.1;

/** What a workload has instead of the real world's sockets, timers and randomness. */
export interface World extends SocketConstructors {
  /** The seed of the run. */
  readonly seed: number;
  /** Injects faults now, in addition to those that the seed chooses. */
  readonly faults: ExplicitFaults;
  /** The virtual time since the start of the run, in milliseconds. No fault affects it. */
  now(): number;
  /** Resolves after this much virtual time. */
  sleep(ms: number): Promise<void>;
  /** Settles as the promise does, or resolves to `undefined` after this much virtual time. */
  within<Result>(ms: number, promise: Promise<Result>): Promise<Result | undefined>;
  /** A seeded number from 0 (inclusive) to 1 (exclusive). */
  random(): number;
  /**
   * Opens a TCP connection to a node.
   *
   * @param options - `timeoutMs` limits the handshake, and each later wait for the peer.
   * @throws NetError such as `ECONNREFUSED` or `ETIMEDOUT`.
   */
  connect(
    host: string,
    port: number,
    options?: { readonly timeoutMs?: number },
  ): Promise<SimConnection>;
  /** Resolves once a node listens on a TCP port. */
  waitForListener(host: string, port: number): Promise<void>;
  /**
   * Calls back with each line that a program prints from now on, to standard output or standard error.
   * The program waits meanwhile, so a fault injected here happens at exactly that point. An exception
   * fails the run.
   */
  onOutput(listener: (line: string, node: string) => void): void;
  /** Prints a line as the workload's output. It is part of the hash. */
  log(line: string): void;
  /** Fails the run if the condition is false. */
  always(condition: boolean, message: string): void;
  /** Asks a search to report it if the condition is true in none of its runs. */
  sometimes(condition: boolean, message: string): void;
  /** Notes that this place was reached. Call `sometimes(false, message)` first to declare it. */
  reachable(message: string): void;
}

/** The code of a workload. Only a built-in one looks at the run. */
export type Workload = (world: World, run: Run) => Promise<void>;

/** A workload that has started. */
export interface RunningWorkload {
  /** Resolves at its end, also if it has failed the run. */
  readonly ended: Promise<void>;
  /** Leaves all that it waits for pending for ever. */
  stop(): void;
}

/**
 * Starts a workload on its machine.
 *
 * @param calls - gets what it does
 */
export function startWorkload(
  machine: Machine,
  workload: Workload | Recording,
  calls: Call[] | undefined,
): RunningWorkload {
  const { run } = machine;
  const { actions: plain, ended, join } = boot(machine);
  if (typeof workload === 'function') {
    const actions = calls ? recordCalls(run, plain, calls) : plain;
    void join(actions)
      .then((stack) => workload(createWorld(machine, actions, stack), run))
      .then(
        () => actions.pass(),
        (error: unknown) => actions.fail(describeError(error)),
      )
      .then(() => actions.end());
  } else {
    repeatCalls(run, plain, recordedRun(workload, run).calls);
  }
  return { ended, stop: plain.end };
}

function createWorld(machine: Machine, actions: Actions, stack: Stack): World {
  const { run } = machine;
  const { host } = stack;
  const { kill, powerOff, partition, delay, reset, moveClock, heal } = actions;
  const { network } = run.setup;
  // As a program's timers do, these read the clock. So time passes in any loop of them, and the
  // run does not take the workload for deadlocked.
  const clock: Clock = {
    now: () => host.now(),
    after: (ms, callback) =>
      host.after(ms, () => {
        host.now();
        callback();
      }),
  };
  return {
    ...socketConstructors(() => Promise.resolve(stack)),
    seed: run.seed,
    faults: { kill, powerOff, partition, delay, reset, moveClock, heal },
    now: () => run.now(),
    sleep: (ms) => sleep(clock, ms),
    within: (ms, promise) => within(clock, ms, promise),
    random: () => machine.random('workload').fraction(),
    async connect(name, port, { timeoutMs } = {}) {
      const timeout = new AbortController();
      const expire = (): void =>
        timeout.abort(new NetError('ETIMEDOUT', `${name} did not answer within ${timeoutMs} ms`));
      const cancel = timeoutMs === undefined ? undefined : clock.after(timeoutMs, expire);
      try {
        // A refusal needs no message, and a loop of attempts must still let the other nodes run.
        await sleep(clock, CONNECT_MS);
        const socket = await connectSocket(stack, { host: name, port }, timeout.signal);
        return new BufferedConnection(socket, clock, timeoutMs);
      } finally {
        cancel?.();
      }
    },
    waitForListener: (name, port) =>
      waitForListener(network, {
        ...{ host: name, port, clock: host },
        ...{ domain: `${network}.internal`, locks: run.network.directory.withListeners },
      }),
    onOutput: (listener) =>
      actions.listen((line, node) => {
        try {
          listener(line, node);
        } catch (error) {
          actions.fail(describeError(error));
        }
      }),
    // A caller in JavaScript can pass anything, and a recording needs the text.
    log: (line: unknown) => actions.log(String(line)),
    always: (condition, message) => {
      if (!condition) actions.fail(describeError(new Error(`always: ${message}`)));
    },
    sometimes: (condition, message) => actions.cover(message, condition),
    reachable: (message) => actions.cover(message, true),
  };
}

/** The message, and the frames in the form that every engine gives them. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const frames = (error.stack ?? '').split('\n').filter((line) => /^\s+at |@.*:\d+$/.test(line));
  const own = frames.filter(
    (line) =>
      !/node:internal|[\\/](sim[\\/][\w-]+\.ts|sim\.js|cli[\\/]chunks[\\/][\w-]+\.mjs):/.test(line),
  );
  return [error.message, ...own.map((line) => `    ${line.trim()}`)].join('\n');
}
