/**
 * Makes a used instance fresh again, by restoring its memories and globals. That takes a fraction of
 * the time of an instantiation. It also leaves no dead memories, which count against Chromium's limit
 * for the whole page until the garbage collector finds them.
 *
 * One difference to a new instance remains: a memory that has grown stays that large, full of zeros.
 */
import type { ComponentProgram } from '../../program.ts';
import { STATE } from './exported-state.ts';

/** The unit in which memory is told from zeros, which are faster to write than a copy. */
const PAGE_SIZE = 4096;

/** How many bytes of zeros take as long to write as the rest of an instantiation. */
const CHEAP_ZEROS = 4 * 1024 * 1024;

/** The pages of a memory that are not all zeros, as runs by their address. */
type Image = ReadonlyMap<number, Uint8Array>;

/** The initial contents of a program's memories, which are the same in all of its instances. */
export class Snapshots {
  readonly #images: Image[] = [];

  /** Undefined if the instances of the program have state that cannot be restored. */
  static of({ instances, modules }: ComponentProgram): Snapshots | undefined {
    const isExported = [...modules.values()].every(
      ({ module }) => WebAssembly.Module.customSections(module, STATE).length > 0,
    );
    // The last start function runs again for each request. An earlier one could not.
    const startsLate = instances.slice(0, -1).every(({ module }) => module.start === undefined);
    return isExported && startsLate ? new Snapshots() : undefined;
  }

  /**
   * Records the state of an instance that has run no code.
   *
   * @param exports - those of its core instances, in order
   * @returns what restores that state, unless a new instance would be faster; then it returns false
   */
  take(exports: readonly WebAssembly.Exports[]): () => boolean {
    const state = exports.flatMap((ofModule) =>
      Object.entries(ofModule).flatMap(([name, value]) => (name.startsWith(STATE) ? [value] : [])),
    );
    const globals = state
      .filter((value) => value instanceof WebAssembly.Global)
      .map((global): [WebAssembly.Global, unknown] => [global, global.value]);
    const memories = state
      .filter((value) => value instanceof WebAssembly.Memory)
      .map((memory, index) => ({ memory, image: (this.#images[index] ??= imageOf(memory)) }));
    const runs = memories.flatMap(({ image }) => [...image.values()]);
    const largest = CHEAP_ZEROS + 4 * runs.reduce((sum, run) => sum + run.length, 0);
    return () => {
      const size = memories.reduce((sum, { memory }) => sum + memory.buffer.byteLength, 0);
      if (size > largest) return false;
      for (const [global, value] of globals) global.value = value;
      for (const { memory, image } of memories) restore(new Uint8Array(memory.buffer), image);
      return true;
    };
  }
}

function imageOf({ buffer }: WebAssembly.Memory): Image {
  const image = new Map<number, Uint8Array>();
  let start = 0;
  for (let at = 0; at <= buffer.byteLength; at += PAGE_SIZE) {
    if (at < buffer.byteLength && !isZero(new Int32Array(buffer, at, PAGE_SIZE / 4))) continue;
    if (at > start) image.set(start, new Uint8Array(buffer.slice(start, at)));
    start = at + PAGE_SIZE;
  }
  return image;
}

function isZero(words: Int32Array): boolean {
  for (let index = 0; index < words.length; index++) if (words[index] !== 0) return false;
  return true;
}

function restore(bytes: Uint8Array, image: Image): void {
  let end = 0;
  for (const [start, run] of image) {
    bytes.fill(0, end, start);
    bytes.set(run, start);
    end = start + run.length;
  }
  bytes.fill(0, end);
}
