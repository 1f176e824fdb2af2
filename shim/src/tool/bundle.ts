/** The formats of programs, archives and snapshots, for the commands that inspect or pack them. */
export { withBallast } from '../abi/ballast.ts';
export type { Block, BlockIndex } from '../disk/archive/blocks.ts';
export { entriesOf, listArchive } from '../disk/archive/list-archive.ts';
export { decodeSnapshot } from '../server/snapshot-file.ts';
export { mainModuleOf, type ModulePlace } from '../wasi/processes/image.ts';
export { examineProgram, ProgramError } from '../wasi/program.ts';
