/** What a report can say of one life of a node beyond its events. Collecting it never changes the run. */
import type { Observer } from '../../host/observer.ts';
import { GoEvidence } from '../go/evidence.ts';
import type { ThreadStack } from '../result.ts';
import { causeOfDeath, crashSignals } from './cause.ts';
import { stdoutReader } from './stdio.ts';
import { Throws } from '../../abi/throws.ts';

const FIRST_PROCESS = 42;

/** A shared kernel has no more instances at once, so older ones are likely to have been dropped. */
export const MOST_INSTANCES = 16;

/** The stack of a thread that has ended. */
export interface EndedStack {
  readonly error: unknown;
  readonly thread: string | undefined;
}

/** What an {@link Evidence} needs of its node. */
export interface Witness {
  /** Whether anyone will read more than the verdict. */
  readonly isObserved: boolean;
  /** Whether the run's result is decided. */
  isOver(): boolean;
  /** Called with the exports of each instance, before any of its code runs. */
  instantiated(exports: WebAssembly.Exports): void;
  /** Called when a process loses a thread, before its memory is freed. */
  unwound(): void;
  /** The end of what the node has printed. */
  output(): string;
  /** @param cause - such as `died of SIGSEGV` */
  childCrashed(name: string, cause: string, stack: EndedStack): void;
}

/** Watches the instances and processes of one life. */
export class Evidence implements Observer {
  readonly throws = new Throws();
  /** Set once a Go program has started. */
  go: GoEvidence | undefined;
  readonly #witness: Witness;
  readonly #buffers: (() => string)[] = [];
  /** What was unflushed when the first process last lost a thread. Its memory is freed at its end. */
  #unflushedAtExit: string[] = [];
  /** The stacks that the end of the life has unwound. */
  readonly #stacks: EndedStack[] = [];
  /** By title: where the threads of the first process were when it ended. */
  readonly #first = new Map<string, EndedStack>();
  /** By thread: the last stack that a child has lost. */
  readonly #ofChildren = new Map<number, EndedStack>();
  readonly #crashed = new Set<number>();
  /** Set if a child's crash has ended the run. The other processes go on until they wait. */
  #unflushedAtCrash: string[] | undefined;
  #hasProcesses = false;
  /** Kernels of earlier releases do not tell. */
  #signalOf: (thread: number) => number = () => 0;

  constructor(witness: Witness) {
    this.#witness = witness;
  }

  attach(exports: WebAssembly.Exports): void {
    this.#witness.instantiated(exports);
    const signalOf = exports['backtab:thread-signal'];
    // cast: sdk/kernel/shared/process/program_thread.cc defines it.
    if (typeof signalOf === 'function') this.#signalOf = signalOf as (thread: number) => number;
    this.#hasProcesses ||= 'backtab:thread-title' in exports;
    if ('backtab:go-inspect' in exports) {
      this.go ??= new GoEvidence();
      if (this.#witness.isObserved) this.go.attach(exports);
      return;
    }
    if (!this.#witness.isObserved || 'backtab:thread-title' in exports) return;
    this.throws.attach(exports);
    const reader = stdoutReader(exports);
    if (reader && this.#buffers.push(reader) > MOST_INSTANCES) this.#buffers.splice(1, 1);
  }

  unwound(error: unknown, thread: number, title: string): void {
    const stack = { error, thread: title };
    this.#witness.unwound();
    const { id } = processOf(stack);
    if (title.startsWith('process')) this.go?.noteEnd(id, id === FIRST_PROCESS);
    if (this.#witness.isOver()) {
      // A failed assertion stops its thread in this way.
      if (this.#unflushedAtCrash === undefined) this.noteStack(stack);
      return;
    }
    if (id === FIRST_PROCESS) {
      this.#first.set(title, stack);
      this.#unflushedAtExit = this.#readBuffers();
      return;
    }
    this.#ofChildren.set(thread, stack);
    if (this.#signalOf(thread) in crashSignals) this.#noteCrash(thread)?.(undefined);
  }

  childTrapped(thread: number, report: Promise<{ readonly message: string }>): void {
    const announce = this.#noteCrash(thread);
    // The kernel gets the error.
    report.then(({ message }) => announce?.(message)).catch(() => undefined);
  }

  /** Takes a stack that the end of the life has unwound. */
  noteStack(stack: EndedStack): void {
    // The main thread of a shared kernel is init.
    const isKernel = stack.thread === 'the kernel' || (this.#hasProcesses && !stack.thread);
    if (!isKernel) this.#stacks.push(stack);
  }

  /** Where the program's threads were at the end. */
  stacks(): readonly EndedStack[] {
    const all = this.#stacks.length > 0 ? this.#stacks : [...this.#first.values()];
    return all.filter((stack) => this.go?.has(processOf(stack).id) !== true);
  }

  /** The same for its goroutines. */
  goroutines(): Omit<ThreadStack, 'node'>[] {
    return this.go?.stacks(this.#first.size > 0) ?? [];
  }

  /** What the processes have written to `stdout` and not flushed. */
  unflushed(): string {
    const atExit = this.#stacks.length > 0 ? [] : this.#unflushedAtExit;
    const texts = [...new Set(this.#unflushedAtCrash ?? [...atExit, ...this.#readBuffers()])];
    // A child inherits its parent's buffer.
    return texts
      .filter((text) => !texts.some((other) => other !== text && other.startsWith(text)))
      .map((text) => text.replace(/\n$/, ''))
      .join('\n');
  }

  /** Returns what announces the crash of a thread's process, unless another thread has done so. */
  #noteCrash(thread: number): ((trap: string | undefined) => void) | undefined {
    const stack = this.#ofChildren.get(thread);
    if (stack === undefined) return undefined;
    const { id, name } = processOf(stack);
    if (this.#crashed.has(id)) return undefined;
    this.#crashed.add(id);
    const [signal, output] = [this.#signalOf(thread), this.#witness.output()];
    const unflushed = this.#readBuffers();
    return (trap) => {
      if (this.#witness.isOver()) return;
      const cause = causeOfDeath(trap, signal, output) ?? `trapped: ${trap}`;
      this.#witness.childCrashed(name, cause, stack);
      if (this.#witness.isOver()) this.#unflushedAtCrash = unflushed;
    };
  }

  #readBuffers(): string[] {
    return this.#buffers.map((read) => read());
  }
}

function processOf({ thread = '' }: EndedStack): { id: number; name: string } {
  const [, id, name = ''] = /process (\d+) \((.*)\)$/s.exec(thread) ?? [];
  return { id: Number(id), name };
}
