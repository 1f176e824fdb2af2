/**
 * What reaches a program from outside its node: signals, the state of the terminal, and questions.
 * sdk/kernel/host/outside.h is the other end.
 */
import type { Readiness } from '../abi/readiness.ts';
import type { OutputSink } from './cli.ts';
import { outsideEvents, PROCESSES_CLAIM, RAW_TERMINAL_CLAIM } from './extensions.ts';
import type { ProcessInfo } from './process-info.ts';
import { listingSink } from './process-listing.ts';
import type { WindowSize } from './window-size.ts';

/** The most rows or columns that an event has room for. */
const LARGEST_SIDE = 0xfff;

/** What a program's kernel has asked for. Claims only grow. */
export interface Claims {
  /** The signals that it wants to be sent: bit n - 1 stands for signal n. */
  readonly signals: number;
  /** Whether it wants the terminal in raw mode. */
  readonly rawTerminal: boolean;
}

/** The events that wait for one program; ready while there are any. */
export class Outside implements Readiness {
  /** By kind: an event replaces a waiting one of its kind. */
  readonly #events = new Map<number, number>();
  readonly #watchers = new Set<() => void>();
  readonly #onclaim: (claims: Claims) => void;
  #hasProcesses = false;
  /** The answer that the program owes. */
  #listing: PromiseWithResolvers<readonly ProcessInfo[]> | undefined;

  /** @param onclaim - called whenever the program claims more */
  constructor(onclaim: (claims: Claims) => void) {
    this.#onclaim = onclaim;
  }

  /** Sends a signal, 1 to 31, that the program has claimed. */
  signal(number: number): void {
    this.#add(number);
  }

  /** Offers the standard streams as a console of this size, or changes its size. */
  resize({ columns, rows }: WindowSize): void {
    const sides = Math.min(rows, LARGEST_SIDE) + Math.min(columns, LARGEST_SIDE) * 2 ** 12;
    this.#add(outsideEvents.windowSize, sides);
  }

  /** Says that the terminal is in raw mode, so that the program need not ask for that. */
  reportRawTerminal(): void {
    this.#add(outsideEvents.rawTerminal);
  }

  /** Asks the program for its processes. One without a shared kernel has none to list. */
  listProcesses(): Promise<readonly ProcessInfo[]> {
    if (!this.#hasProcesses) return Promise.resolve([]);
    this.#listing ??= Promise.withResolvers();
    this.#add(outsideEvents.listProcesses);
    return this.#listing.promise;
  }

  /** The stream for the program's answers; undefined unless it has a shared kernel. */
  openAnswers(): OutputSink | undefined {
    if (!this.#hasProcesses) return undefined;
    return listingSink((processes) => {
      this.#listing?.resolve(processes);
      this.#listing = undefined;
    });
  }

  /** Takes the program's claims, as its kernel encodes them. */
  claim(bits: number): void {
    this.#hasProcesses = (bits & PROCESSES_CLAIM) !== 0;
    this.#onclaim({ signals: bits % RAW_TERMINAL_CLAIM, rawTerminal: bits >= RAW_TERMINAL_CLAIM });
  }

  /** Removes the waiting events and returns them for the program. */
  take(): number[] {
    const events = Array.from(this.#events.values());
    this.#events.clear();
    return events;
  }

  ready(): boolean {
    return this.#events.size > 0;
  }

  watch(callback: () => void): () => void {
    this.#watchers.add(callback);
    return () => this.#watchers.delete(callback);
  }

  #add(kind: number, value = 0): void {
    this.#events.set(kind, kind + value * 2 ** 8);
    const watchers = Array.from(this.#watchers);
    this.#watchers.clear();
    for (const watcher of watchers) watcher();
  }
}
