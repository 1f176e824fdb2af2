/** The stacks of goroutines, which the runtime reads for us (sdk/go/std/runtime/simulator.go). */
import { replaceSlot } from '../../abi/backtraces.ts';

/** The words of a `frameRecord`. */
const field = { goroutine: 0, line: 2, state: 4, function: 8, file: 12 } as const;

/** Frames that say nothing about the program. */
const PLUMBING = /^(runtime\.[^A-Z]|internal\/|syscall\.(Raw)?Syscall|\w+\.runtime_)/;

/** A goroutine of the program, as opposed to those of the runtime. */
export interface Goroutine {
  readonly id: number;
  /** As in Go's tracebacks, such as `running` or `chan receive`. */
  readonly state: string;
  /** One line for each, the innermost first. */
  readonly frames: string[];
}

// cast: these exports take nothing.
const call = (entry: unknown): number => (entry as () => number)();

/** The id of the process that has last run in an instance of a Go program. */
export const processIn = (exports: WebAssembly.Exports): number =>
  call(exports['backtab:go-process']);

/** The process must still have its memory. */
export function goroutinesIn(exports: WebAssembly.Exports): Goroutine[] {
  const { memory } = exports;
  if (!(memory instanceof WebAssembly.Memory)) return [];
  const [words, decoder] = [new Uint32Array(memory.buffer), new TextDecoder()];
  const all: Goroutine[] = [];
  replaceSlot(exports, 'backtab:go-frames', (record) => {
    const word = (index: number): number => words[(record >>> 2) + index] ?? 0;
    const text = (index: number): string =>
      decoder.decode(new Uint8Array(words.buffer, word(index), word(index + 2)));
    const [id, name] = [word(field.goroutine), text(field.function).replace(/\[.*\]/, '[...]')];
    if (PLUMBING.test(name)) return 0;
    if (all.at(-1)?.id !== id) all.push({ id, state: text(field.state), frames: [] });
    all.at(-1)?.frames.push(`    at ${name} (${text(field.file)}:${word(field.line)})`);
    return 0;
  });
  try {
    call(exports['backtab:go-inspect']);
  } catch (error) {
    // A program can overwrite the runtime's data through package unsafe.
    if (!(error instanceof WebAssembly.RuntimeError)) throw error;
  }
  return all
    .filter(({ frames }) => !frames[0]?.includes('os/signal.signal_recv'))
    .sort((a, b) => Number(isActive(b)) - Number(isActive(a)) || a.id - b.id);
}

/** Whether it has a thread. */
export const isActive = ({ state }: Goroutine): boolean =>
  state === 'running' || state === 'syscall';

/** Leaves out what happens inside a call of the standard library. */
export function fromLastCall(frames: readonly string[]): string[] {
  const inside = /^ {4}at (syscall|os|io|bufio|fmt|log|net|crypto|sync|time|context)[./]/;
  return frames.slice(Math.max(0, frames.findIndex((line) => !inside.test(line)) - 1));
}
