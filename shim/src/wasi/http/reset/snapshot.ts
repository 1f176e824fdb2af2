/**
 * Makes a used instance fresh again, by restoring its memories and globals. That takes a fraction of
 * the time of an instantiation. It also leaves no dead memories, which count against Chromium's limit
 * for the whole page until the garbage collector finds them.
 *
 * One difference to a new instance remains: a memory that has grown stays that large, full of zeros.
 */
import { imageOf, restoreImage, type MemoryImage } from '../../../abi/memory-image.ts';
import type { ComponentProgram } from '../../program.ts';
import { STATE } from './exported-state.ts';

/** How many bytes of zeros take as long to write as the rest of an instantiation. */
const CHEAP_ZEROS = 4 * 1024 * 1024;

/** The initial contents of a program's memories, which are the same in all of its instances. */
export class Snapshots {
  readonly #images: MemoryImage[] = [];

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
      for (const { memory, image } of memories) restoreImage(memory, image);
      return true;
    };
  }
}
