/** Tells the kernel which parts of a file it need not read. sdk/kernel/host/holes.h is the other end. */
import { replaceSlot } from '../../abi/backtraces.ts';
import type { HandleTable } from '../../abi/handles.ts';
import { resourceKinds } from '../../generated/lowers.ts';

const PAGE_SIZE = 4096;

/** A descriptor that may know its file's holes. */
interface SparseFile {
  /** An offset up to which there are only zeros from this one on. */
  skipHole?(offset: number): number;
}

/** Takes the exports of a core instance before it runs. Only a kernel with `mmap` asks. */
export function attachHoles(exports: WebAssembly.Exports, handles: HandleTable): void {
  replaceSlot(exports, 'backtab:skip-hole', (handle, page) => {
    let file: SparseFile;
    try {
      file = handles.get(handle, resourceKinds.indexOf('descriptor'));
    } catch {
      // In a composition, another component may provide the file system.
      return page;
    }
    const offset = (page >>> 0) * PAGE_SIZE;
    return Math.min((file.skipHole?.(offset) ?? offset) / PAGE_SIZE, 2 ** 32 - 1);
  });
}
