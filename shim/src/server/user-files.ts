export { importFailure } from '../hosting.ts';
export { install, type Surroundings } from './installation.ts';
export { locate, nameOf, readWhole } from './locations.ts';
export {
  entryOf,
  isDirectory,
  isLocation,
  pathsBelow,
  staysBelow,
  treeOf,
  type Entry,
  type Tree,
} from './tree.ts';
