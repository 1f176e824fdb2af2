import type { World } from '../../generated/world.ts';
import type { Memory } from './calls.ts';
import type { DescriptorTable } from './descriptor-table.ts';

/** What the functions of one import module work on. */
export interface Context {
  readonly world: World;
  readonly memory: Memory;
  readonly files: DescriptorTable;
  /** Whether the module is `wasi_unstable`, which lays out two structures and `whence` differently. */
  readonly isUnstable: boolean;
}
