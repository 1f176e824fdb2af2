/** Collects and merges the counters of coverage. sdk/compiler-rt/profile/runtime.c is the other end. */
import { concatenate } from '../concatenate.ts';

/** The raw profile of one program, in LLVM's format. */
export interface ProgramProfile {
  /** The parts of the file, in order. */
  readonly parts: readonly Uint8Array<ArrayBuffer>[];
  /** The index of the part that has the counters. */
  readonly counters: number;
  /** The index of the part that has the bits of MC/DC. */
  readonly bitmap: number;
  /** False if llvm-cov derives counts from others, which goes wrong where a thread has not returned. */
  readonly countsEachRegion: boolean;
}

/** The indexes of the words in the structure of runtime.c. */
const field = { counters: 0, bitmap: 2, countsEachRegion: 4, partCount: 5, parts: 6 };

/** Takes an instance before it runs. Returns what reads its profile later, if it has one. */
function watchProfile(exports: WebAssembly.Exports): (() => ProgramProfile) | undefined {
  const { 'backtab:collect-profile': collect, memory } = exports;
  if (typeof collect !== 'function' || !(memory instanceof WebAssembly.Memory)) return undefined;
  // cast: the export returns an address.
  const address = (collect as () => number)() >>> 0;
  if (address === 0) return undefined;
  const word = (index: number): number =>
    new DataView(memory.buffer).getUint32(address + 4 * index, true);
  const spans = Array.from({ length: word(field.partCount) }, (_, part) => ({
    begin: word(field.parts + 2 * part),
    size: word(field.parts + 2 * part + 1),
  }));
  const partAt = (index: number): number =>
    spans.findIndex(({ begin, size }) => begin === word(index) && size === word(index + 1));
  const [counters, bitmap] = [partAt(field.counters), partAt(field.bitmap)];
  const countsEachRegion = word(field.countsEachRegion) !== 0;
  const read = ({ begin, size }: { begin: number; size: number }): Uint8Array<ArrayBuffer> =>
    begin === 0 ? new Uint8Array(size) : new Uint8Array(memory.buffer, begin, size).slice();
  // The kernel may swap the other parts out.
  const constant = spans.map((span, part) =>
    part === counters || part === bitmap ? undefined : read(span),
  );
  return () => {
    const parts = spans.map((span, part) => constant[part] ?? read(span));
    return { parts, counters, bitmap, countsEachRegion };
  };
}

function isSameProgram(a: ProgramProfile, b: ProgramProfile): boolean {
  return a.parts.every((bytes, part) => {
    const other = b.parts[part];
    if (other?.length !== bytes.length) return false;
    if (part === a.counters || part === a.bitmap) return true;
    let equal = 0;
    while (equal < bytes.length && bytes[equal] === other[equal]) equal++;
    return equal === bytes.length;
  });
}

/** Adds a profile to a list that has one for each program. */
export function addProfile(list: ProgramProfile[], profile: ProgramProfile): void {
  const sum = list.find((each) => isSameProgram(each, profile));
  if (sum === undefined) {
    list.push(structuredClone(profile));
    return;
  }
  const partOf = ({ parts }: ProgramProfile, index: number): Uint8Array =>
    parts[index] ?? new Uint8Array();
  const counts = new BigUint64Array(partOf(sum, sum.counters).buffer);
  const more = new BigUint64Array(partOf(profile, sum.counters).buffer);
  for (let i = 0; i < counts.length; i++) counts[i] = (counts[i] ?? 0n) + (more[i] ?? 0n);
  const bits = partOf(sum, sum.bitmap);
  for (const [i, byte] of partOf(profile, sum.bitmap).entries()) bits[i] = (bits[i] ?? 0) | byte;
}

/** The profiles of one run. */
export class RunProfiles {
  readonly #sums: ProgramProfile[] = [];
  readonly #running = new Set<() => ProgramProfile>();

  /** Takes an instance before it runs, and the signal of its node's exit or crash. */
  watch(exports: WebAssembly.Exports, end: AbortSignal): void {
    const read = watchProfile(exports);
    if (read === undefined) return;
    this.#running.add(read);
    end.addEventListener('abort', () => this.#take(read));
  }

  /** Returns the sums, which include the instances that still run. */
  finish(): ProgramProfile[] {
    for (const read of this.#running) this.#take(read);
    return this.#sums;
  }

  #take(read: () => ProgramProfile): void {
    if (this.#running.delete(read)) addProfile(this.#sums, read());
  }
}

/** What the programs that were compiled with `-fprofile-instr-generate` have run. */
export interface CodeCoverage {
  /** The contents of a `.profraw` file, for `llvm-profdata merge`. */
  readonly profile: Uint8Array;
  /** Whether all were compiled with `-fsimulation`. If not, a fork or a kill can make counts wrong. */
  readonly countsEachRegion: boolean;
}

/** Returns undefined if no program has a profile. */
export function codeCoverageOf(list: readonly ProgramProfile[]): CodeCoverage | undefined {
  if (list.length === 0) return undefined;
  return {
    profile: concatenate(list.flatMap(({ parts }) => parts)),
    countsEachRegion: list.every(({ countsEachRegion }) => countsEachRegion),
  };
}
