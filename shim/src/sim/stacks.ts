import { TrapDetails } from '../abi/trap-details.ts';
import { formatFrame, wasmFrames, type WasmFrame } from '../abi/wasm-stack.ts';
import type { Program } from '../wasi/program.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** The most frames of one thread in a report. */
const MOST_FRAMES = 24;

const KERNEL_FRAME = /^$|^(wasi:|backtab[:_]|__kernel_|__syscall)|(^| )kernel::/;
const START_FRAME = /^(__main_void|start|CallEntry|backtab_run_terminating|backtab_begin_thread)$/;

/** Turns the engine's stack traces into functions and source lines, for the programs of one node. */
export class Symbols {
  readonly #modules: Bytes[] = [];
  #details: TrapDetails | undefined;

  constructor(program: Program) {
    if (program.kind === 'adapted') return;
    const compiled =
      program.kind === 'component'
        ? [program.firstProcess, ...program.modules.values()]
        : [program];
    for (const each of compiled) if (each !== undefined) this.#modules.push(each.bytes);
  }

  /** Adds a module that a process has executed. */
  add(bytes: Bytes): void {
    if (this.#modules.some(({ length }) => length === bytes.length)) return;
    this.#modules.push(bytes);
    this.#details = undefined;
  }

  /** One line for each function of a program, the innermost first. */
  stackOf(error: unknown): string {
    const frames = error instanceof Error ? wasmFrames(error.stack ?? '') : [];
    this.#details ??= new TrapDetails(this.#modules.map((bytes) => ({ bytes, exports: {} })));
    const own = ownFrames(frames);
    const lines = own
      .slice(0, MOST_FRAMES)
      .map((frame) => this.#details?.sourceLines(frame) ?? formatFrame(frame));
    if (own.length > MOST_FRAMES) lines.push('    …');
    return lines.join('\n');
  }
}

/** Leaves out the frames of backtab's kernel above a thread's own, and those that have started it. */
function ownFrames(frames: readonly WasmFrame[]): WasmFrame[] {
  // Engines put the module's name first.
  const named = frames.map((frame) => ({
    ...frame,
    name: frame.name.replace(/^\S*?\.wasm\./, ''),
  }));
  if (named.every(({ name }) => name === '' || name.startsWith('wasi:'))) return named;
  const start = named.findIndex(({ name }) => !KERNEL_FRAME.test(name));
  const own = start === -1 ? [] : named.slice(start);
  const end = own.findIndex(({ name }) => START_FRAME.test(name));
  return end === -1 ? own : own.slice(0, end);
}
