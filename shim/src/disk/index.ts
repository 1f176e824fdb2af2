/**
 * The disk: a persistent file tree on a transactional store. It knows nothing of WASI.
 * `tar/` and `archive/` are imported directly, so that the worker has them only in a layer.
 */
export { openDisk, viewDisk } from './commit/mount.ts';
export { openReadOnlyDisk } from './commit/read-only.ts';
export { Disk, byteLength } from './tree/disk.ts';
export type { DiskOptions, NewTime, Syncable } from './tree/disk.ts';
export type { CommitInfo } from './commit/committer.ts';
export { DiskError, NoRoomForAll } from './error.ts';
export type { Errno } from './error.ts';
export { DirectoryInode, FileInode, SymlinkInode, Timestamp } from './tree/inode.ts';
export type { Inode, InodeType } from './tree/inode.ts';
export { whenLoaded } from './tree/loading.ts';
export { resolve } from './tree/path.ts';
export type { LastLink, Resolved } from './tree/path.ts';
export {
  findInode,
  listTree,
  makeDirectories,
  readFile,
  readPieces,
  removeTree,
  renamePath,
  replaceFile,
  writeFile,
  writeFiles,
} from './tree/files.ts';
export type { TreeEntry } from './tree/files.ts';
export { checkDisk } from './tree/check.ts';
export { streamOf } from './streams.ts';
export { checkStoreFaults, FaultyStore } from './store/faulty.ts';
export type { StoreFaultCounts, StoreFaults } from './store/faulty.ts';
export { MemoryMedium, MemoryStore } from './store/memory.ts';
export { IndexedDbStore } from './store/indexeddb/store.ts';
export type { IndexedDbStoreOptions } from './store/indexeddb/store.ts';
export { nameInOrigin } from './store/names.ts';
export { browserStorage, type NamedDisks } from './store/storage.ts';
export type { Durability, NamedStore, Snapshot, Store } from './store/store.ts';
export { hasStorageMethod } from './store/storage-manager.ts';
export type { LogWriter, WriteLogMessage } from './store/logged/log-place.ts';
export { writeLog } from './store/logged/opfs.ts';
