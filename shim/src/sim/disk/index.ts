import { MemoryStore, openDisk, type MemoryMedium } from '../../disk/index.ts';
import { DEFAULT_EXTENT_BLOCKS } from '../../disk/commit/format.ts';
import type { SimDisk, SimNode } from '../model.ts';

/**
 * Creates the disk that a node has at a path, for one run.
 *
 * @param medium - its durable contents at the start; the run's own copy
 */
export function createSimDisk(node: SimNode, path: string, medium: MemoryMedium): SimDisk {
  return {
    open: ({ host, signal }) =>
      openDisk(host, new MemoryStore(medium), { signal, extentBlocks: DEFAULT_EXTENT_BLOCKS }),
    crash: (kind) => node.record('disk', `${path} after ${kind}`),
  };
}
