/**
 * Reads what a `std::ofstream` on the file of assertions has not flushed. No call tells of its buffer, and
 * a hook would cost every program. So libc++'s `basic_filebuf` is recognized in memory.
 */
import { concatenate } from '../../concatenate.ts';
import { file, layout } from '../evidence/stdio.ts';

/** The words of a `basic_filebuf<char>`. */
const filebuf = { pbase: 5, pptr: 6, epptr: 7, buffer: 8, size: 13, file: 16 } as const;

/** Only the top of the main stack and the start of the heap are searched, so many bytes of each. */
const searched = { stack: 1 << 20, heap: 64 << 20 };

/** AddressSanitizer's shadow memory comes before its heap. */
const SHADOW_BYTES = 512 << 20;

const NEWLINE = 10;

/** By a program's layout: whether it has file streams. */
export type KnownPrograms = Map<string, boolean>;

/** The bytes in each stream of an instance. */
export function unflushedStreams(exports: WebAssembly.Exports, known: KnownPrograms): Uint8Array[] {
  const { memory, 'backtab:layout': locate } = exports;
  if (!(memory instanceof WebAssembly.Memory) || typeof locate !== 'function') return [];
  const [bytes, words] = [new Uint8Array(memory.buffer), new Uint32Array(memory.buffer)];
  // cast: the export returns an address.
  const bounds = words.subarray((locate as () => number)() >>> 2);
  const key = bounds.subarray(0, layout.heapBegin + 1).join();
  if (!known.has(key)) {
    const constants = bytes.subarray(bounds[layout.constantsBegin], bounds[layout.constantsEnd]);
    known.set(key, new TextDecoder().decode(constants).includes('basic_filebuf'));
  }
  if (known.get(key) !== true) return [];
  const begin = Math.max(0, (bounds[layout.stackPointer] ?? 0) - searched.stack);
  const heap = bounds[layout.heapBegin] ?? 0;
  const streams = [
    ...findStreams(words, begin, heap + searched.heap),
    ...findStreams(words, heap + SHADOW_BYTES, heap + SHADOW_BYTES + searched.heap),
  ];
  return streams.map((at) => {
    const stdio = (words[at + filebuf.file] ?? 0) >>> 2;
    return concatenate([
      bytes.subarray(words[stdio + file.wbase], words[stdio + file.wpos]),
      bytes.subarray(words[at + filebuf.pbase], words[at + filebuf.pptr]),
    ]);
  });
}

function findStreams(words: Uint32Array, begin: number, end: number): number[] {
  const found = [];
  const limit = Math.min(words.length, end >>> 2);
  // Most memory is zero, and none of the four words from `pbase` to `buffer` is.
  for (let probe = begin >>> 2; probe < limit; probe += 4) {
    if (words[probe] === 0) continue;
    for (let at = probe - filebuf.buffer; at <= probe - filebuf.pbase; at++) {
      if (words[at + filebuf.pbase] === words[at + filebuf.buffer] && isStream(words, at))
        found.push(at);
    }
  }
  return found;
}

function isStream(words: Uint32Array, at: number): boolean {
  const get = (field: keyof typeof filebuf): number => words[at + filebuf[field]] ?? 0;
  return (
    get('epptr') === get('pbase') + get('size') - 1 &&
    get('pptr') >= get('pbase') &&
    get('pptr') <= get('epptr') &&
    // stdio buffers no other regular file by lines.
    words[(get('file') >>> 2) + file.lbf] === NEWLINE
  );
}
