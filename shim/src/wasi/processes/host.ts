/**
 * What a kernel that processes share needs of its host: it compiles programs, creates their instances,
 * copies between memories and catches traps. sdk/kernel/host/instances.h describes the functions.
 */
import { resourceKinds } from '../../generated/lowers.ts';
import { attachBacktraces } from '../../abi/backtraces.ts';
import { DONE, type Guest, type WaitingCall } from '../../abi/guest.ts';
import type { Threads } from '../../abi/threads.ts';
import type { Lower } from '../../abi/trampolines.ts';
import { reportTrap, type Failure } from '../../abi/trap-report.ts';
import type { Host } from '../../host/host.ts';
import type { Page } from '../command/component-instance.ts';
import type { Extension, WorldParts } from '../command/world.ts';
import type { NativeProcess } from '../exec/native-process.ts';
import type { ReadinessPollable } from '../io.ts';
import { loadLayer } from '../layers.ts';
import type { FirstProcess, Program } from '../program.ts';
import { DirectCopies } from './direct-copies.ts';
import { compileImage, ENTER_EXPORT, PROCESS_INTERFACE, type Image } from './image.ts';
import { Instances, SPARSE_COPY, type ProgramInstance } from './instances.ts';
import { exportsForImports } from './own-imports.ts';
import { SignalTap } from './signal-tap.ts';

const signal = { illegalInstruction: 4, abort: 6, arithmetic: 8, segmentation: 11 } as const;

/** What the kernel loads in place of a native program. */
const ELF_MAGIC = '\x7fELF';

/** Takes over a process that has executed a native program. `ended` is aborted with that process. */
export type NativeRunner = (process: NativeProcess, ended: AbortSignal) => void;

/** How a program trapped. */
export interface TrapReport {
  readonly message: string;
  readonly stack: string;
}

/** What commands share with the node's first program. */
export interface CommandNode {
  readonly host: Host;
  /** Has the randomness and the sockets. */
  readonly world: WorldParts;
  /** Makes what a program imports beyond WASI's command. */
  readonly extensionFor: (program: Program) => Promise<Extension | undefined>;
  /** Gives the kernel a handle. */
  readonly handleOf: (pollable: ReadinessPollable) => number;
}

/** What the processes need of the run that they are part of. */
export interface ProcessRun extends Pick<CommandNode, 'world' | 'extensionFor'> {
  readonly host: Host;
  /** Without this, `exec` of a native program fails. */
  readonly runNative: NativeRunner | undefined;
  /** Present if the first program has imports of its own. */
  readonly page: Page | undefined;
  /** The kernel's threads. */
  threads(): Threads | undefined;
  /** Takes the signals from outside that the node survives. */
  setCaught(signals: number): void;
  /** Ends the node. */
  endWithTrap(report: Promise<TrapReport>): void;
  /** Ends the node with an error that is not the program's. */
  readonly fail: (error: Error) => void;
}

/** The host of one kernel. */
export class ProcessHost {
  readonly #run: ProcessRun;
  readonly #images: Map<number, Image>;
  readonly #first: FirstProcess;
  readonly #tap: SignalTap;
  readonly #copies = new DirectCopies(SPARSE_COPY);
  /** By thread: why an import has made it trap. */
  readonly #trapCauses = new Map<number, unknown>();
  #nextImage = 1;
  /** The first program with its own imports, if it has any. */
  #withImports: Image | undefined;
  #guest: Guest | undefined;
  #instances: Instances | undefined;
  /** Whether the kernel has the system call that the processes of other WASI commands need. */
  #hasDoorbell = false;
  #kept: Promise<TrapReport> | undefined;

  /** @param first - the program that the node starts with */
  constructor(first: FirstProcess, run: ProcessRun) {
    this.#images = new Map([[0, first]]);
    this.#first = first;
    this.#run = run;
    this.#tap = new SignalTap({
      thread: () => this.#thread(),
      title: (thread) => run.threads()?.nameOf(thread) ?? '',
      report: (caught) => run.setCaught(caught),
    });
  }

  /** Takes the exports of each core instance of the kernel's component before it runs. */
  attach(exports: WebAssembly.Exports): void {
    const call = exports['backtab:call'];
    if (call === undefined) return;
    // Before the instances, whose entries lie side by side at the end of the kernel's table.
    this.#serveOwnImports(exports);
    this.#instances = new Instances(exports, call, this.#tap, this.#copies);
    this.#hasDoorbell = 'backtab:doorbell' in exports;
  }

  #serveOwnImports(kernel: WebAssembly.Exports): void {
    const [{ ownImports }, { page }, guest] = [this.#first, this.#run, this.#guest];
    if (ownImports === undefined || page === undefined || guest === undefined) return;
    const imports = page.serveProcesses(ownImports, {
      ...exportsForImports(kernel),
      thread: () => this.#thread(),
      watchThreads: (watcher) => this.#run.threads()?.watchEnds(watcher),
      handleOf: (pollable) => handleOf(guest, pollable),
      noteTrapCause: (cause) => this.#trapCauses.set(this.#thread(), cause),
    });
    this.#withImports = { module: this.#first.module, bytes: this.#first.bytes, imports };
    this.#images.set(0, this.#withImports);
  }

  #thread(): number {
    return this.#run.threads()?.current ?? 0;
  }

  /** The memory of an instance. */
  bytes(instance: number): Uint8Array<ArrayBuffer> {
    return this.#attached().bytes(instance);
  }

  /** The functions of the interface, by interface, `#` and name. */
  lowers(guest: Guest): Map<string, Lower> {
    this.#guest = guest;
    const instances = (): Instances => this.#attached();
    const lowers: Record<string, Lower> = {
      'load-image': waiting(guest, 2, (address, size) =>
        this.#load(guest, instances().kernelBytes.slice(address >>> 0, (address >>> 0) + size)),
      ),
      'first-file-size': query(guest, 0, () => this.#first.fileSize ?? this.#first.file.length),
      'read-first-file': action(guest, 3, (address, size, offset) =>
        instances().kernelBytes.set(
          this.#first.file.subarray(offset, offset + size),
          address >>> 0,
        ),
      ),
      'drop-image': action(guest, 1, (image) => this.#images.delete(image)),
      instantiate: query(guest, 1, (image) => {
        const compiled = this.#images.get(image);
        const instance = compiled === undefined ? -1 : instances().create(compiled, this.#run.fail);
        if (instance < 0) return instance;
        guest.debugger?.attach(instances().program(instance));
        guest.chain.attach(instances().program(instance).exports);
        attachBacktraces(instances().program(instance));
        this.#run.host.observer?.attach(instances().program(instance).exports);
        guest.scheduler?.attach(instances().program(instance).exports);
        return instance;
      }),
      'drop-instance': action(guest, 1, (instance) => instances().drop(instance)),
      'layout-address': query(guest, 1, (instance) => instances().program(instance).layout | 0),
      'counters-address': query(guest, 1, (instance) => {
        const { 'backtab:counters': counters } = instances().program(instance).exports;
        // cast: the export returns an address.
        return typeof counters === 'function' ? (counters as () => number)() : 0;
      }),
      'entry-index': query(guest, 1, (instance) => instances().entryIndex(instance)),
      'memory-units': query(guest, 1, (instance) => instances().units(instance)),
      'grow-memory': query(guest, 2, (instance, units) =>
        Number(instances().grow(instance, units)),
      ),
      copy: {
        ...action(guest, 5, (to, toAddress, from, fromAddress, size) =>
          instances().copy(to, toAddress >>> 0, from, fromAddress >>> 0, size >>> 0),
        ),
        shortcut: (trampoline) => this.#copies.wrap(trampoline),
      },
      zero: action(guest, 3, (to, address, size) =>
        instances().zero(to, address >>> 0, size >>> 0),
      ),
      'catch-next-trap': action(guest, 0, () => {
        this.#run.threads()?.catchNextTrap();
        this.#trapCauses.delete(this.#thread());
        this.#tap.noteStart();
      }),
      'signal-of-trap': query(guest, 0, () => signalOf(this.#run.threads()?.caught)),
      'describe-trap': waiting(guest, 3, async (instance, address, capacity) => {
        const report = this.#report(guest, instance, undefined);
        this.#run.host.observer?.childTrapped(this.#thread(), report);
        const { message, stack } = await report;
        const text = new TextEncoder().encode(stack === '' ? message : `${message}\n${stack}`);
        instances().kernelBytes.set(text.subarray(0, capacity), address >>> 0);
        return Math.min(text.length, capacity);
      }),
      'keep-trap': action(guest, 1, (instance) => {
        const threads = this.#run.threads();
        this.#kept = this.#report(guest, instance, threads?.nameOf(threads.current));
      }),
      'end-with-kept-trap': action(guest, 0, () => {
        if (this.#kept === undefined) throw new Error('the kernel has kept no trap');
        this.#run.endWithTrap(this.#kept);
      }),
    };
    return new Map(
      Object.entries(lowers).map(([name, lower]) => [`${PROCESS_INTERFACE}#${name}`, lower]),
    );
  }

  #attached(): Instances {
    if (this.#instances === undefined) throw new Error('the kernel exports no entry');
    return this.#instances;
  }

  /** Returns 0 for what is no program. */
  async #load(guest: Guest, file: Uint8Array<ArrayBuffer>): Promise<number> {
    const compiled =
      (this.#withImports && isSame(file, this.#first.file) ? this.#withImports : undefined) ??
      (await compileImage(this.#run.host, file)) ??
      (await this.#loadCommand(guest, file));
    if (compiled === undefined) return 0;
    this.#images.set(this.#nextImage, compiled);
    return this.#nextImage++;
  }

  async #loadCommand(guest: Guest, file: Uint8Array<ArrayBuffer>): Promise<Image | undefined> {
    const { runNative } = this.#run;
    const isNative = String.fromCharCode(...file.subarray(0, ELF_MAGIC.length)) === ELF_MAGIC;
    if (!this.#hasDoorbell || (isNative && runNative === undefined)) return undefined;
    // On a site that serves only worker.js, exec fails and the node goes on.
    const layer = await loadLayer(this.#run.host, 'exec').catch((error: unknown) => {
      console.warn(error);
    });
    const node = {
      ...this.#run,
      handleOf: (pollable: ReadinessPollable) => handleOf(guest, pollable),
    };
    if (isNative && runNative) return layer?.loadNative(node, runNative);
    return await layer?.loadCommand(node, file);
  }

  /** Describes the calling thread's trap, in a program's instance or with 0 in the kernel. */
  #report(guest: Guest, instance: number, thread: string | undefined): Promise<TrapReport> {
    this.#first.recycler?.discard();
    const program = instance === 0 ? undefined : this.#attached().program(instance);
    const failure: Failure = {
      ...{ error: this.#run.threads()?.caught, thread },
      cause: this.#trapCauses.get(this.#thread()) ?? guest.trapCause,
      base: program && entryFunction(program),
    };
    return reportTrap(this.#run.host, failure, program === undefined ? [] : [program]);
  }
}

function handleOf(guest: Guest, pollable: ReadinessPollable): number {
  return guest.handles.add(pollable, resourceKinds.indexOf('pollable'), 0);
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

/** The name of an exported function is its index. */
function entryFunction({ exports }: ProgramInstance): number | undefined {
  const enter = exports[ENTER_EXPORT];
  return typeof enter === 'function' ? Number(enter.name) : undefined;
}

/** Engines tell traps apart only by their messages. */
export function signalOf(error: unknown): number {
  if (error instanceof WebAssembly.Exception) return signal.abort;
  const message = error instanceof Error ? error.message : '';
  if (error instanceof Error && error.stack?.includes('backtab_stack_overflow')) {
    return signal.segmentation;
  }
  if (/unreachable/i.test(message)) return signal.illegalInstruction;
  const isArithmetic = /by zero|divi|integer overflow|unrepresentable/i.test(message);
  return isArithmetic ? signal.arithmetic : signal.segmentation;
}

type Numbers = [number, number, number, number, number];

function params(count: number): 'i32'[] {
  return Array.from({ length: count }, () => 'i32');
}

/** A function without a result that never lets another thread run. */
function action(guest: Guest, count: number, act: (...args: Numbers) => unknown): Lower {
  const begin = (a: number, b: number, c: number, d: number, e: number): number => {
    try {
      act(a, b, c, d, e);
      return DONE;
    } catch (error) {
      return guest.trap(error);
    }
  };
  return { params: params(count), result: 'none', begin, end: undefined };
}

/** The same with a result. */
function query(guest: Guest, count: number, ask: (a: number, b: number) => number): Lower {
  const begin = (a: number, b: number): number => {
    try {
      return ask(a, b);
    } catch (error) {
      guest.trap(error);
      return NaN;
    }
  };
  return { params: params(count), result: 's32', begin, end: undefined };
}

/** A function that waits for a result that is not negative. */
function waiting(guest: Guest, count: number, ask: (...args: Numbers) => Promise<number>): Lower {
  return {
    ...{ params: params(count), result: 'i32' },
    begin: (...args: Numbers) => guest.waitFor(ask(...args)),
    end: (...args: unknown[]) => {
      try {
        // cast: the trampoline passes the call after the arguments.
        return (args.at(-1) as WaitingCall<number>).result();
      } catch (error) {
        return guest.trap(error);
      }
    },
  };
}
