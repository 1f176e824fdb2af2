/** The system calls of one process, which the host makes through its stand-in (stand-in.ts). */
import type { Readiness } from '../../abi/readiness.ts';
import { ReadinessPollable } from '../io.ts';
import { callNumber } from '../processes/signal-tap.ts';
import { address, DATA_SIZE } from './stand-in.ts';

/** Linux's numbers. */
export const errno = { noEntry: 2, again: 11, pipe: 32, nameTooLong: 36, notSocket: 88 } as const;
export const pollEvents = { in: 1, out: 4 } as const;

/** The result of a call that has to start again (sdk/kernel/gate/forward.h). */
const RESTART = -512;

/** A number, a string, bytes that the kernel reads, or the size of a buffer that it fills. */
export type Argument = number | string | Uint8Array | { readonly output: number };

/** Takes a call's result while the process's memory is in place, and the address of its last buffer. */
type Finish<T> = (result: number, memory: Uint8Array, buffer: number) => T;

interface Request {
  readonly name: string;
  readonly args: readonly Argument[];
  readonly finish: Finish<void>;
}

/** A {@link Readiness} that its owner sets. */
class Flag implements Readiness {
  readonly #callbacks = new Set<() => void>();
  #isSet = false;

  ready(): boolean {
    return this.#isSet;
  }

  watch(callback: () => void): () => void {
    this.#callbacks.add(callback);
    return () => this.#callbacks.delete(callback);
  }

  set(isSet: boolean): void {
    this.#isSet = isSet;
    if (!isSet) return;
    for (const callback of Array.from(this.#callbacks)) {
      if (this.#callbacks.delete(callback)) callback();
    }
  }
}

/** Tells the kernel of a request. The kernel drops it when the process ends. */
class Doorbell extends ReadinessPollable {
  readonly #ended: () => void;

  constructor(readiness: Readiness, ended: () => void) {
    super(readiness);
    this.#ended = ended;
  }

  override [Symbol.dispose](): void {
    super[Symbol.dispose]();
    this.#ended();
  }
}

/**
 * Makes calls one after the other. Between them the process sleeps in `ppoll`, where signals stop or end
 * it. Once it has ended, no call settles.
 */
export class SystemCalls {
  readonly #queue: Request[] = [];
  readonly #bell = new Flag();
  readonly #polls = new Set<{ fd: number; events: number; resolve(): void }>();
  readonly #encoder = new TextEncoder();
  #doorbell = -1;
  #current: Request | undefined;
  #buffer = 0;

  /**
   * Lets the process wait for calls. This must be its first.
   *
   * @param handleOf - gives the kernel a handle
   * @param ended - called when the process ends
   * @returns 0 or a negative errno
   */
  open(handleOf: (pollable: ReadinessPollable) => number, ended: () => void): Promise<number> {
    return this.callWith(
      (result) => Math.min((this.#doorbell = result), 0),
      'open_doorbell',
      handleOf(new Doorbell(this.#bell, ended)),
    );
  }

  /** Resolves with the result, or a negative errno. Names and arguments are the kernel's. */
  call(name: string, ...args: Argument[]): Promise<number> {
    return this.callWith((result) => result, name, ...args);
  }

  /** The same for a call with more results than one. */
  callWith<T>(finish: Finish<T>, name: string, ...args: Argument[]): Promise<T> {
    return new Promise((resolve) => {
      this.#queue.push({ name, args, finish: (...results) => resolve(finish(...results)) });
      this.#bell.set(true);
    });
  }

  /** Resolves when a descriptor has one of the events, or an error. Other calls go on meanwhile. */
  poll(fd: number, events: number): Promise<void> {
    return new Promise((resolve) => {
      this.#polls.add({ fd, events, resolve });
      this.#bell.set(true);
    });
  }

  /** The readiness of a descriptor for reading, as it was last found. `reset` follows each read. */
  readable(fd: number): Readiness & { reset(): void } {
    const flag = new Flag();
    let isPolled = false;
    const ready = (): boolean => {
      if (!isPolled) void this.poll(fd, pollEvents.in).then(() => flag.set(true));
      isPolled = true;
      return flag.ready();
    };
    return {
      ready,
      watch: (callback) => (ready(), flag.watch(callback)),
      reset: () => flag.set((isPolled = false)),
    };
  }

  /** `StandInHost.next` for this process. */
  next(memory: Uint8Array, result: number): number {
    if (this.#current === undefined || result !== RESTART) {
      this.#current?.finish(result, memory, this.#buffer);
      this.#current = this.#queue.shift() ?? this.#sleep();
      this.#bell.set(this.#queue.length > 0);
    }
    const { name, args } = this.#current;
    const words = new Int32Array(memory.buffer, address.arguments, 6).fill(0);
    let free: number = address.data;
    for (const [index, given] of args.entries()) {
      const argument = typeof given === 'string' ? this.#encoder.encode(`${given}\0`) : given;
      if (typeof argument === 'number') {
        words[index] = argument;
        continue;
      }
      const size = argument instanceof Uint8Array ? argument.length : argument.output;
      if (free + size > address.data + DATA_SIZE) throw new RangeError(`${name} has no room`);
      if (argument instanceof Uint8Array) memory.set(argument, free);
      words[index] = this.#buffer = free;
      free += size + (-size & 7);
    }
    return callNumber(name);
  }

  #sleep(): Request {
    // Without a doorbell, only a yield lets the host go on.
    if (this.#doorbell < 0) return { name: 'sched_yield', args: [], finish: () => undefined };
    const polls = Array.from(this.#polls);
    const entries = [...polls, { fd: this.#doorbell, events: pollEvents.in }];
    const list = Int32Array.from(entries.flatMap(({ fd, events }) => [fd, events]));
    return {
      name: 'ppoll_time64',
      args: [new Uint8Array(list.buffer), entries.length],
      finish: (_, memory, buffer) => {
        const found = new Uint16Array(memory.buffer, buffer, 4 * polls.length);
        for (const [index, poll] of polls.entries()) {
          if (found[4 * index + 3] !== 0 && this.#polls.delete(poll)) poll.resolve();
        }
      },
    };
  }
}
