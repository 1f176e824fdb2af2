import type { Disk } from './disk.ts';
import { DiskError } from '../error.ts';
import type { DirectoryInode, FileInode, Inode } from './inode.ts';
import { whenLoaded } from './loading.ts';
import { resolve, type LastLink, type Resolved } from './path.ts';

/** A file, directory or symbolic link found by {@link listTree}. */
export interface TreeEntry {
  /** The path from the root of the disk, without a leading slash; '' for the starting point itself. */
  readonly path: string;
  readonly inode: Inode;
}

/** How a leading slash, which paths given from outside have, is taken: as the root of the disk. */
function relative(path: string): string {
  return path.replace(/^\/+/, '') || '.';
}

/**
 * What a path names.
 *
 * @param path - from the disk's root, with or without a leading slash.
 * @param lastLink - what to do about a symbolic link at its end.
 * @throws DiskError ENOENT and what `resolve` throws.
 */
export async function findInode(
  disk: Disk,
  path: string,
  lastLink: LastLink = 'follow',
): Promise<Inode> {
  const { inode } = await whenLoaded(() => resolveFromRoot(disk, relative(path), lastLink));
  if (inode === undefined) throw missing(path);
  return inode;
}

/**
 * Writes a whole file, replacing what it held; makes missing directories on its way. A symbolic
 * link at its end is followed.
 *
 * @param path - from the disk's root, with or without a leading slash.
 * @throws DiskError EISDIR, ENOTDIR and what `resolve` and `Disk.write` throw.
 */
export async function writeFile(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  const file = await whenLoaded(() => openFile(disk, path));
  try {
    await disk.truncate(file, 0);
    await disk.write(file, 0, bytes);
  } finally {
    disk.release(file);
  }
}

/** Writes several whole files, in order: guest path → bytes. A path that ends in `/` is a directory. */
export async function writeFiles(
  disk: Disk,
  files: Readonly<Record<string, Uint8Array>>,
): Promise<void> {
  for (const [path, bytes] of Object.entries(files)) {
    if (path.endsWith('/')) await makeDirectories(disk, relative(path));
    else await writeFile(disk, path, bytes);
  }
}

/**
 * Reads a whole file.
 *
 * @throws DiskError ENOENT, EISDIR and what `resolve` and `Disk.load` throw.
 */
export async function readFile(disk: Disk, path: string): Promise<Uint8Array> {
  const inode = await findInode(disk, path);
  if (inode.type !== 'file') throw notFile(path);
  return readInode(disk, inode);
}

/** Reads a whole file by its inode. */
export async function readInode(disk: Disk, file: FileInode): Promise<Uint8Array> {
  disk.acquire(file);
  try {
    return await disk.load(file, 0, file.size);
  } finally {
    disk.release(file);
  }
}

/** Bytes that {@link readPieces} gives at a time. */
const PIECE_SIZE = 1 << 20;

/**
 * The data of a file, piece by piece, so that it need not fit into memory.
 *
 * @param ondamaged - called with the offset of each damaged block, which is zeros then. Without this, reading fails
 *   there.
 */
export async function* readPieces(
  disk: Disk,
  file: FileInode,
  ondamaged?: (offset: number) => void,
): AsyncGenerator<Uint8Array> {
  disk.acquire(file);
  try {
    for (let at = 0; at < file.size; at += PIECE_SIZE) {
      const length = Math.min(PIECE_SIZE, file.size - at);
      yield await disk.load(file, at, length).catch((error: unknown) => {
        if (ondamaged === undefined) throw error;
        return loadReadable(disk, file, at, length, ondamaged);
      });
    }
  } finally {
    disk.release(file);
  }
}

/** As `Disk.load` from the start of a block on, with zeros for each damaged block. */
async function loadReadable(
  disk: Disk,
  file: FileInode,
  offset: number,
  length: number,
  ondamaged: (offset: number) => void,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; at += disk.blockSize) {
    const count = Math.min(disk.blockSize, length - at);
    try {
      bytes.set(await disk.load(file, offset + at, count), at);
    } catch (error) {
      // With a cause, it is not this block that fails, but the store.
      if (!(error instanceof DiskError) || error.cause !== undefined) throw error;
      ondamaged(offset + at);
    }
  }
  return bytes;
}

/**
 * What `path` names and, for a directory, everything below it: parents before children, in the
 * order of creation. Paths are relative to `path`; links are listed, not followed (but for `path`
 * itself).
 *
 * @throws DiskError ENOENT and what `resolve` throws.
 */
export async function listTree(disk: Disk, path: string): Promise<TreeEntry[]> {
  const entries: TreeEntry[] = [{ path: '', inode: await findInode(disk, path) }];
  for (const { path: at, inode: parent } of entries) {
    if (parent.type !== 'directory') continue;
    const prefix = at === '' ? '' : `${at}/`;
    // Appending to the list while walking it visits the children later: breadth first.
    for (const [name, child] of await whenLoaded(() => disk.entries(parent)))
      entries.push({ path: prefix + name, inode: child });
  }
  return entries;
}

/**
 * Replaces a file by what a stream gives, or makes it with its directories. It changes in one turn,
 * when the stream has ended; permissions stay.
 *
 * @throws DiskError EISDIR, ENOTDIR and what `resolve` and `Disk.write` throw; the stream's failure.
 */
export async function replaceFile(
  disk: Disk,
  path: string,
  stream: AsyncIterable<Uint8Array>,
): Promise<void> {
  const file = disk.createUnnamedFile();
  for await (const bytes of stream) await disk.append(file, bytes);
  await whenLoaded(() => {
    const { inode, directory, name } = resolveNew(disk, path);
    if (name === undefined || inode?.type === 'directory') throw notFile(path);
    if (inode !== undefined) {
      disk.setPermissions(file, inode.mode, inode.uid, inode.gid);
      disk.unlink(directory, name);
    }
    disk.link(file, directory, name);
  });
  disk.release(file);
}

/**
 * Removes what a path names; a symbolic link itself.
 *
 * @param recursive - a directory with all that is below it, which else has to be empty
 * @throws DiskError ENOENT, ENOTEMPTY, EBUSY for the root, EROFS and what `resolve` throws.
 */
export async function removeTree(disk: Disk, path: string, recursive: boolean): Promise<void> {
  const { directory, name, inode } = await whenLoaded(() =>
    resolveFromRoot(disk, relative(path), 'keep'),
  );
  if (inode === undefined) throw missing(path);
  if (name === undefined) throw new DiskError('EBUSY', `"${path}" cannot be removed`);
  // Everything is loaded first, so that the tree changes in one turn.
  if (recursive && inode.type === 'directory') await listTree(disk, path);
  const remove = (parent: DirectoryInode, child: string, target: Inode): void => {
    if (target.type !== 'directory') {
      disk.unlink(parent, child);
      return;
    }
    if (recursive)
      for (const [below, entry] of [...disk.entries(target)]) remove(target, below, entry);
    disk.removeDirectory(parent, child);
  };
  await whenLoaded(() => remove(directory, name, inode));
}

/**
 * Renames, replacing a file or an empty directory of the new name.
 *
 * @throws DiskError ENOENT, EBUSY for the root, and what `resolve` and `Disk.rename` throw.
 */
export async function renamePath(disk: Disk, from: string, to: string): Promise<void> {
  await whenLoaded(() => {
    const source = resolveFromRoot(disk, relative(from), 'keep');
    const target = resolveFromRoot(disk, relative(to), 'keep');
    if (source.name === undefined || target.name === undefined) {
      throw new DiskError('EBUSY', `"${from}" cannot be renamed to "${to}"`);
    }
    disk.rename(source.directory, source.name, target.directory, target.name);
  });
}

/** The directory of that path, made with its parents where they are missing. */
export async function makeDirectories(disk: Disk, path: string): Promise<DirectoryInode> {
  return whenLoaded(() => createDirectories(disk, path));
}

/** As {@link makeDirectories}, for use inside `whenLoaded`. */
export function createDirectories(disk: Disk, path: string): DirectoryInode {
  let made = '';
  let directory = disk.root;
  for (const name of path.split('/')) {
    if (name === '') continue;
    made += `${name}/`;
    const found = resolveFromRoot(disk, made, 'follow');
    if (found.inode === undefined && found.name !== undefined) {
      directory = disk.createDirectory(found.directory, found.name);
    } else if (found.inode?.type === 'directory') {
      directory = found.inode;
    } else {
      throw new DiskError('ENOTDIR', `"${made}" is not a directory`);
    }
  }
  return directory;
}

/** Takes a handle on a file, which is created if it is missing. */
function openFile(disk: Disk, path: string): FileInode {
  const { inode, directory, name } = resolveNew(disk, path);
  const file = inode === undefined && name !== undefined ? disk.createFile(directory, name) : inode;
  if (file?.type !== 'file') throw notFile(path);
  disk.acquire(file);
  return file;
}

/** Resolves a path that need not exist; makes the directories on its way. */
function resolveNew(disk: Disk, path: string): Resolved {
  const own = relative(path);
  const slash = own.lastIndexOf('/');
  if (slash > 0) createDirectories(disk, own.slice(0, slash));
  return resolveFromRoot(disk, own, 'follow');
}

/** Absolute symbolic links are followed as by a program that has the disk at `/`. */
function resolveFromRoot(disk: Disk, path: string, lastLink: LastLink): Resolved {
  return resolve(disk, disk.root, path, lastLink, false, true);
}

function notFile(path: string): DiskError {
  return new DiskError('EISDIR', `"${path}" is not a file`);
}

function missing(path: string): DiskError {
  return new DiskError('ENOENT', `"${path}" does not exist`);
}
