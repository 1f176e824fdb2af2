import { CoreModule } from '../abi/core-module.ts';
import { TrapDetails } from '../abi/trap-details.ts';
import { formatFrame, wasmFrames, type WasmFrame } from '../abi/wasm-stack.ts';
import type { Program } from '../wasi/program.ts';
import { isLibraryFrame } from './library-frames.ts';
import type { ThreadStack } from './result.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** The most frames of one thread in a report, beside those of libraries. */
const MOST_FRAMES = 24;

/** The most frames of one thread below a fault, and the most threads. */
const belowFault = { frames: 8, threads: 4 };

/** Puts lines below the text of their fault in a report. */
export const FAULT_INDENT = ' '.repeat(19);

/** A frame with a file and a line. The C library has none. */
export const SOURCE_LINE = /:\d+(, inlined)?\)$/m;

const NAMELESS_FRAME = /^ {4}at (wasm-function|wasi:)/;
const KERNEL_FRAME =
  /^ {4}at (backtab[:_]|__kernel_|__syscall|__wrap__Unwind_|__cxa_throw|([^(]* )?kernel::)/;
const START_FRAME =
  /^ {4}at (__main_void|start|CallEntry|wasm_pc_f_loop|backtab_(run_terminating|begin_thread)) \(wasm-/;

/** Turns the engine's stack traces into functions and source lines, for the programs of one node. */
export class Symbols {
  readonly #modules: Bytes[] = [];
  #details: TrapDetails | undefined;
  /** Each stall of an observed run asks for its frames, and a look-up scans the whole module. */
  readonly #sourceLines = new Map<string, string>();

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
    this.#sourceLines.clear();
  }

  /** Whether a program has a function of this name. */
  defines(name: string): boolean {
    return this.#modules.some((bytes) => new CoreModule(bytes).functionNamed(name) !== undefined);
  }

  /** Whether a program was linked with `-g`. */
  get hasSourceLines(): boolean {
    return this.#modules.some((bytes) => new CoreModule(bytes).customSection('.debug_line').length);
  }

  /** One line for each function of a program, the innermost first. */
  stackOf(error: unknown): string {
    const frames = error instanceof Error ? wasmFrames(error.stack ?? '') : [];
    const text = frames.map((frame) => this.#linesOf(frame)).join('\n');
    const lines = text === '' ? [] : ownLines(text.split('\n'));
    return shortened(aboveKernel(lines));
  }

  #linesOf(frame: WasmFrame): string {
    const plain = formatFrame(frame);
    this.#details ??= new TrapDetails(this.#modules.map((bytes) => ({ bytes, exports: {} })));
    const lines = this.#sourceLines.get(plain) ?? this.#details.sourceLines(frame) ?? plain;
    this.#sourceLines.set(plain, lines);
    return lines;
  }
}

/** Whether any frame of a stack has a name. */
export function hasNames(frames: string): boolean {
  return frames.split('\n').some((line) => !NAMELESS_FRAME.test(line));
}

/** The stacks below a fault, from the call of the C library on. */
export function formatFaultStacks(stacks: readonly Omit<ThreadStack, 'node'>[]): string {
  const groups = [...Map.groupBy(stacks, ({ frames }) => frames)].filter(([frames]) => frames);
  const lines = groups.slice(0, belowFault.threads).flatMap(([frames, threads]) => {
    const all = frames.split('\n');
    const isOwn = (line: string): boolean => SOURCE_LINE.test(line) && !isLibraryFrame(line);
    const start = Math.max(0, all.findIndex(isOwn) - 1);
    const shown = all.slice(start, start + belowFault.frames).map((line) => line.trimStart());
    if (stacks.length === 1) return shown;
    const names = threads.map(({ thread }) => thread ?? 'the main thread').join(', ');
    return [`${names}:`, ...shown.map((line) => `  ${line}`)];
  });
  if (groups.length > belowFault.threads) lines.push('…');
  return lines.map((line) => FAULT_INDENT + line).join('\n');
}

/** Takes the report of a trap apart. */
export function splitTrap(report: string): { message: string; frames: string; thread?: string } {
  const lines = report.trimEnd().split('\n');
  const thread = /^ {4}in (.*)$/.exec(lines.at(-1) ?? '')?.[1];
  if (thread !== undefined) lines.pop();
  const first = lines.findIndex((line) => line.startsWith('    at '));
  const own = first === -1 ? [] : ownLines(lines.splice(first));
  // Any other trap in the kernel needs its frames.
  const frames = shortened(own[0]?.includes('TakeDefaultAction') ? aboveKernel(own) : own);
  return { message: lines.join('\n').trimEnd(), frames, ...(thread && { thread }) };
}

/** Leaves out the frames that have started a thread, and the module's name before each function. */
function ownLines(lines: readonly string[]): string[] {
  // A module that was not linked as NAME.wasm shows its name before our own functions.
  const prefix = /^ {4}at \S+\.(?=backtab[:_]|__kernel_|__main_void)/m.exec(lines.join('\n'))?.[0];
  const plain = lines.map((line) =>
    line.replace(prefix && line.startsWith(prefix) ? prefix : /^ {4}at \S*?\.wasm\./, '    at '),
  );
  const end = plain.findIndex((line) => START_FRAME.test(line));
  return end === -1 ? plain : plain.slice(0, end);
}

/** Leaves out the frames of a system call. */
function aboveKernel(lines: readonly string[]): readonly string[] {
  // Without names, the kernel's frames cannot be told from the program's.
  if (lines.every((line) => NAMELESS_FRAME.test(line))) return lines;
  const start = lines.findIndex((line) => !NAMELESS_FRAME.test(line) && !KERNEL_FRAME.test(line));
  return start === -1 ? [] : lines.slice(start);
}

/** Joins the innermost frames. */
export function shortened(lines: readonly string[]): string {
  let count = 0;
  const end = lines.findIndex((line) => !isLibraryFrame(line) && ++count > MOST_FRAMES);
  return (end === -1 ? lines : [...lines.slice(0, end), '    …']).join('\n');
}
