/**
 * Reads the buffer of `stdout`, through which `std::cout` writes too. Flushing it would change the run,
 * and an export would cost every program. So musl's `FILE` is recognized in the static data.
 */

/** The words of a `FILE`. */
export const file = {
  flags: 0,
  wend: 4,
  wpos: 5,
  wbase: 7,
  buf: 11,
  bufSize: 12,
  fd: 15,
  lbf: 20,
} as const;

/** `F_PERM` and `F_NORD`, which only `stdout` and `stderr` have. */
const STANDARD_OUTPUT_FLAGS = 5;

/** The words of an `ImageLayout` (sdk/kernel/gate/interface.h). */
export const layout = {
  stackPointer: 2,
  constantsBegin: 5,
  constantsEnd: 6,
  heapBegin: 7,
} as const;

/** Returns what reads an instance's unflushed output, unless it has no C library of ours. */
export function stdoutReader(exports: WebAssembly.Exports): (() => string) | undefined {
  const { memory, 'backtab:layout': locate } = exports;
  if (!(memory instanceof WebAssembly.Memory) || typeof locate !== 'function') return undefined;
  // cast: the export returns an address.
  const bounds = new Uint32Array(memory.buffer, (locate as () => number)() >>> 0);
  const [begin = 0, end = 0] = [bounds[layout.constantsEnd], bounds[layout.heapBegin]];
  let found: number | undefined;
  return () => {
    const words = new Uint32Array(memory.buffer);
    found ??= findStdout(words, begin >>> 2, end >>> 2);
    if (found === undefined || !isWriting(words, found)) return '';
    const pending = [words[found + file.wbase], words[found + file.wpos]] as const;
    return new TextDecoder().decode(new Uint8Array(memory.buffer).subarray(...pending));
  };
}

function findStdout(words: Uint32Array, begin: number, end: number): number | undefined {
  for (let at = begin; at < end; at++) {
    if (words[at + file.fd] === 1 && isWriting(words, at)) return at;
  }
  return undefined;
}

function isWriting(words: Uint32Array, at: number): boolean {
  const get = (field: keyof typeof file): number => words[at + file[field]] ?? 0;
  return (
    (get('flags') & STANDARD_OUTPUT_FLAGS) === STANDARD_OUTPUT_FLAGS &&
    get('buf') !== 0 &&
    get('bufSize') !== 0 &&
    get('wbase') === get('buf') &&
    get('wend') === get('buf') + get('bufSize') &&
    get('wpos') >= get('wbase') &&
    get('wpos') <= get('wend')
  );
}
