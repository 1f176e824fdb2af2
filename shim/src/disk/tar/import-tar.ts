import { createTarDecoder, type TarHeader } from 'modern-tar';
import type { Disk } from '../tree/disk.ts';
import { DiskError } from '../error.ts';
import { createDirectories, findInode } from '../tree/files.ts';
import { whenLoaded } from '../tree/loading.ts';
import { gunzipIfNeeded } from './gunzip.ts';
import type { DirectoryInode, FileInode, Inode } from '../tree/inode.ts';
import { streamOf } from '../streams.ts';
import { plainTar } from './dialects.ts';
import { nameDecoder, type EntryNames } from './headers.ts';
import { parseTime } from './time.ts';

/** Options for importing an archive. */
export interface ImportOptions {
  /**
   * The encoding of file names that are not UTF-8: any `TextDecoder` label, such as `windows-1252`
   * or `shift_jis`. The names are converted to UTF-8. Without this option, an archive with such
   * names is rejected.
   */
  readonly encoding?: string;
}

/** An entry of the archive, with its data already on the disk, not yet in the tree. */
interface StagedEntry {
  /** The components of its path; none for the top itself. */
  readonly path: readonly string[];
  readonly header: TarHeader;
  readonly file: FileInode | undefined;
}

/**
 * Unpacks a tar archive (ustar, pax or GNU, plain or compressed by gzip, or several in a row) below
 * a directory, which is made where it is missing.
 * Files that exist are replaced, others stay.
 *
 * The data goes to files without names first; the tree changes at the end, in one turn. So whoever
 * calls gets all or nothing by syncing the disk after success and discarding it after a failure.
 *
 * @throws DiskError EINVAL for an archive that is damaged, leads out of the directory or holds what a
 * disk cannot; EISDIR, ENOTDIR for what does not fit what is there; and what writing throws.
 */
export async function importTar(
  disk: Disk,
  archive: ReadableStream<Uint8Array>,
  into: string,
  options: ImportOptions = {},
): Promise<void> {
  let decode;
  try {
    decode = nameDecoder(options.encoding);
  } catch (error) {
    throw archiveError(error);
  }
  const staged: StagedEntry[] = [];
  const ended = new AbortController();
  const names: EntryNames[] = [];
  const rawNames = new Map<string, string>();
  const unzipped = await gunzipIfNeeded(archive).catch((error: unknown) => {
    throw archiveError(error);
  });
  const tar = unzipped.getReader();
  const entries = streamOf(plainTar(tar, names, decode), tar).pipeThrough(
    createTarDecoder({ strict: true }),
    { signal: ended.signal },
  );
  try {
    for await (const { header, body } of reading(entries)) {
      const known = names[staged.length];
      if (known === undefined) throw new Error('an entry came before its names');
      const { name, linkname, rawName } = known;
      // The library takes them for UTF-8 whatever they are.
      Object.assign(header, { name, linkname });
      const path = componentsOf(name, name);
      const rawPath = componentsOf(rawName, name).join('/');
      if ((rawNames.get(path.join('/')) ?? rawPath) !== rawPath) {
        throw invalid(
          `two files would be called "${name}" after conversion to UTF-8, so rename one of them`,
        );
      }
      rawNames.set(path.join('/'), rawPath);
      staged.push({ path, header, file: await stage(disk, header, body) });
    }
  } finally {
    // Where this ends early, whoever makes the archive can stop.
    ended.abort();
  }
  await loadDestinations(disk, into, staged);
  await whenLoaded(() => {
    const top = createDirectories(disk, into);
    for (const entry of staged) place(disk, top, entry);
    // Last, since placing an entry changes the times of its directory.
    for (const { path, header, file } of staged) {
      if (header.type !== 'link') setMetadata(disk, file ?? find(disk, top, path), header);
    }
  });
  for (const { file } of staged) if (file !== undefined) disk.release(file);
}

/** Loads all that exists of the entries' paths, so that they can be placed in one turn. */
async function loadDestinations(
  disk: Disk,
  into: string,
  staged: readonly StagedEntry[],
): Promise<void> {
  const top = await findInode(disk, into).catch((error: unknown) => {
    if (error instanceof DiskError && error.code === 'ENOENT') return undefined;
    throw error;
  });
  const walk = (path: readonly string[]): void => {
    let inode = top;
    for (const name of path)
      inode = inode?.type === 'directory' ? disk.lookup(inode, name) : undefined;
  };
  for (const { path, header } of staged) {
    await whenLoaded(() => {
      walk(path);
      if (header.type === 'link') walk(componentsOf(header.linkname ?? '', header.name));
    });
  }
}

/** What a stream gives; its failure is the archive's. */
async function* reading<T>(stream: ReadableStream<T>): AsyncGenerator<T> {
  const reader = stream.getReader();
  for (;;) {
    const { done, value } = await reader.read().catch((error: unknown) => {
      throw archiveError(error);
    });
    if (done) return;
    yield value;
  }
}

function archiveError(error: unknown): DiskError {
  if (error instanceof DiskError) return error.code === 'EINVAL' ? invalid(error.message) : error;
  const reason = error instanceof Error ? error.message : String(error);
  const detail = reason === '' ? '' : ` (${reason.replace(/\.$/, '')})`;
  return invalid(
    `the archive cannot be read to its end${detail}, so check that it is a complete tar file`,
  );
}

/** Puts an entry's data on the disk, without a name yet. */
async function stage(
  disk: Disk,
  { type, name }: TarHeader,
  body: ReadableStream<Uint8Array>,
): Promise<FileInode | undefined> {
  switch (type) {
    case 'file':
      break;
    case 'directory':
    case 'symlink':
    case 'link':
      await body.cancel();
      return undefined;
    default:
      throw invalid(
        `"${name}" is a ${type ?? 'special file'}, which a disk cannot hold, so leave it out of the archive`,
      );
  }
  const file = disk.createUnnamedFile();
  for await (const bytes of reading(body)) await disk.append(file, bytes);
  return file;
}

/** Gives an entry its place in the tree. */
function place(disk: Disk, top: DirectoryInode, { path, header, file }: StagedEntry): void {
  const name = path.at(-1);
  if (name === undefined) return;
  let directory = top;
  for (const component of path.slice(0, -1)) {
    const next = disk.lookup(directory, component) ?? disk.createDirectory(directory, component);
    if (next.type === 'symlink') {
      throw invalid(`"${header.name}" leads through the symbolic link "${component}"`);
    }
    if (next.type !== 'directory') {
      throw new DiskError('ENOTDIR', `"${component}" in "${header.name}" is not a directory`);
    }
    directory = next;
  }
  const existing = disk.lookup(directory, name);
  if (existing?.type === 'directory') {
    if (header.type === 'directory') return;
    throw new DiskError('EISDIR', `"${header.name}" is a directory on the disk`);
  }
  const linked = header.type === 'link' ? linkTarget(disk, top, header) : file;
  if (existing !== undefined) {
    if (existing === linked) return;
    disk.unlink(directory, name);
  }
  if (linked !== undefined) disk.link(linked, directory, name);
  else if (header.type === 'directory') disk.createDirectory(directory, name);
  else disk.createSymlink(directory, name, header.linkname ?? '');
}

function linkTarget(disk: Disk, top: DirectoryInode, { name, linkname = '' }: TarHeader): Inode {
  const target = find(disk, top, componentsOf(linkname, name));
  if (target.type !== 'directory') return target;
  throw invalid(`"${name}" is a hard link to the directory "${linkname}"`);
}

/** What a path names, without following links. */
function find(disk: Disk, top: DirectoryInode, path: readonly string[]): Inode {
  let inode: Inode = top;
  for (const component of path) {
    const next: Inode | undefined =
      inode.type === 'directory' ? disk.lookup(inode, component) : undefined;
    if (next === undefined)
      throw invalid(`"${path.join('/')}", the target of a hard link, is missing`);
    inode = next;
  }
  return inode;
}

function setMetadata(disk: Disk, inode: Inode, header: TarHeader): void {
  const { mode = inode.mode, uid = 0, gid = 0, mtime, pax } = header;
  disk.setPermissions(inode, mode & 0o7777, uid, gid);
  const seconds = Math.floor((mtime?.getTime() ?? 0) / 1000);
  const modified = parseTime(pax?.['mtime'] ?? '') ?? { seconds, nanoseconds: 0 };
  disk.setTimes(inode, 'now', modified);
}

/**
 * The components of a path in the archive.
 *
 * @param entry - the entry that the path belongs to, for the message
 */
function componentsOf(path: string, entry: string): string[] {
  const components = path.split('/').filter((name) => name !== '' && name !== '.');
  if (path.startsWith('/') || components.includes('..')) {
    throw invalid(
      `"${entry}" leads out of the target directory, so repack it with a relative path without ".."`,
    );
  }
  return components;
}

function invalid(what: string): DiskError {
  return new DiskError('EINVAL', `${what}; nothing was imported`);
}
