import { fromLastCall, goroutinesIn } from '../go/goroutines.ts';
import type { Life } from '../model.ts';

/** The frames of the kernel and of the C++ library. */
const NOT_THE_PROGRAMS =
  /^ +at (wasm-function|kernel::|backtab_|__|(\S+ )?std::)|\bc\+\+\/v1\/|^ +…/;

/** A frame with a file and a line. The C library has none. */
const HAS_SOURCE = /:\d+(, inlined)?\)$/;

/** A few frames tell which call of a small function it is. */
const SHOWN_FRAMES = 3;

/** Puts the frames below the text of their fault in a report. */
const INDENT = ' '.repeat(19);

/** The innermost frames of the running thread, one in each line. */
export function positionIn(life: Life): string {
  const frames = life.stackOf(new Error('a stall')).split('\n');
  const own = frames.filter((line) => !NOT_THE_PROGRAMS.test(line));
  const located = own.filter((line) => HAS_SOURCE.test(line));
  return formatPosition(located.length > 0 ? located : own);
}

/** The same for a goroutine. */
export function positionOfGoroutine(exports: WebAssembly.Exports, goroutine: number): string {
  const found = goroutinesIn(exports).find(({ id }) => id === goroutine);
  return formatPosition(fromLastCall(found?.frames ?? []));
}

function formatPosition(frames: readonly string[]): string {
  const shown = frames.slice(0, SHOWN_FRAMES);
  return shown.map((line) => INDENT + line.trimStart()).join('\n');
}
