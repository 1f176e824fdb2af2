/**
 * Passes a program's first instance on from one node of a worker to the next. For a large server, a new
 * instance is half of a restart: the engine fills its table, prepares each function at its first call, faults
 * its memory in, and later collects all that.
 *
 * The kernel already runs one process after another in an instance, so most globals need no reset. The stack
 * pointer and the thread pointer do, because the program reports them as its layout. Only a program with
 * threads exports those.
 */
import { imageOf, restoreImage, type MemoryImage } from '../../abi/memory-image.ts';
import { sparseZeroOf } from './sparse-zero.ts';

/** A memory never shrinks, so a larger one is given up. In bytes. */
const LARGEST_MEMORY = 512 << 20;

/** The instance of one program. The nodes that use it must not overlap. */
export class Recycler {
  #image: MemoryImage | undefined;
  #kept: { readonly exports: WebAssembly.Exports; readonly reset: () => boolean } | undefined;

  /** Returns an instance that is as new, apart from the size of its memory. */
  take(instantiate: () => WebAssembly.Exports): WebAssembly.Exports {
    if (this.#kept?.reset() === true) return this.#kept.exports;
    this.#kept = undefined;
    const exports = instantiate();
    const { memory, __stack_pointer: stack, __tls_base: thread } = exports;
    const isExported = stack instanceof WebAssembly.Global && thread instanceof WebAssembly.Global;
    if (!isExported || !(memory instanceof WebAssembly.Memory)) return exports;
    const first: unknown[] = [stack.value, thread.value];
    const image = (this.#image ??= imageOf(memory));
    const zero = sparseZeroOf(memory);
    const reset = (): boolean => {
      if (memory.buffer.byteLength > LARGEST_MEMORY) return false;
      restoreImage(memory, image, zero);
      [stack.value, thread.value] = first;
      return true;
    };
    this.#kept = { exports, reset };
    return exports;
  }

  /** Gives the instance up, since a trap may have left its globals in any state. */
  discard(): void {
    this.#kept = undefined;
  }
}
