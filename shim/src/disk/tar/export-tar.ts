// modern-tar: the one maintained tar library for web streams that is small and needs no others.
import { createTarPacker, type TarHeader } from 'modern-tar';
import type { Disk } from '../tree/disk.ts';
import { DiskError } from '../error.ts';
import { findInode, readPieces } from '../tree/files.ts';
import type { DirectoryInode, Inode } from '../tree/inode.ts';
import { whenLoaded } from '../tree/loading.ts';
import { findLost } from '../tree/lost-files.ts';
import { formatTime } from './time.ts';

/**
 * A tar archive (ustar with pax records) of what `path` names: of a directory all that is below it,
 * by paths relative to it; of a file that file by its name. Hard links, symbolic links, permissions,
 * owners and times are kept. The archive is made as it is read, so it may be larger than memory; the
 * disk must not change meanwhile.
 *
 * Of a damaged disk the archive is whole, too: zeros stand for data that cannot be read, and the stream
 * fails behind its end with EIO, which says what is lost.
 *
 * The stream also fails with ENOENT and with what `resolve` throws.
 *
 * @param withTop - whether a directory has an entry `./` for its own permissions
 * @param consistent - whether the disk was opened in its state before any damage
 */
export function exportTar(
  disk: Disk,
  path: string,
  withTop = false,
  consistent = false,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  const { readable, controller } = createTarPacker();
  /** The first name of each file that has several. */
  const names = new Map<Inode, string>();
  const damaged = new Set<string>();
  let newestSeconds = 0;
  let found = '';
  async function* withLost(top: DirectoryInode): AsyncGenerator<readonly [string, Inode]> {
    yield* below(disk, top, '');
    if (!top.isRoot || disk.problems === undefined || consistent) return;
    let directory = 'lost+found';
    while (top.entries.has(directory)) directory += '+';
    for (const inode of (await findLost(disk)).unnamed) {
      found = `files that have lost their names are in "${directory}"; `;
      yield [`${directory}/${inode.ino}`, inode];
      if (inode.type === 'directory') yield* below(disk, inode, `${directory}/${inode.ino}/`);
    }
  }
  const pack = async (): Promise<void> => {
    const top = await findInode(disk, path);
    const ownName = path.split('/').findLast((name) => name !== '') ?? '';
    const entries = top.type === 'directory' ? withLost(top) : [[ownName, top] as const];
    if (withTop) await controller.add(headerOf('.', top, undefined)).close();
    for await (const [name, inode] of entries) {
      newestSeconds = Math.max(newestSeconds, inode.changed.seconds);
      const first = names.get(inode);
      const body = controller.add(keepingMarks(headerOf(name, inode, first))).getWriter();
      if (inode.type !== 'directory' && inode.nlink > 1) names.set(inode, first ?? name);
      if (inode.type === 'file' && first === undefined) {
        const pieces = readPieces(disk, inode, () => damaged.add(name));
        for await (const bytes of pieces) await body.write(bytes);
      }
      await body.close();
    }
    controller.finalize();
  };
  // Whoever reads the stream sees its failure; whoever cancels it wants no more.
  pack().catch((error: unknown) => controller.error(error));
  const reportDamage = new TransformStream<Uint8Array<ArrayBuffer>, Uint8Array<ArrayBuffer>>({
    flush() {
      const [first, ...others] = damaged;
      const more = others.length === 0 ? '' : ` and ${others.length} more`;
      const zeros =
        first === undefined
          ? ''
          : `data of "${first}"${more} is damaged and was exported as zeros; `;
      if (disk.problems !== undefined) {
        const newest = new Date(newestSeconds * 1000).toISOString().replace('.000', '');
        const doubt = 'files may be missing, and any file may have outdated parts or zeros';
        const isSound = zeros === '' && disk.isOnlyStoreDamaged;
        const verdict = isSound
          ? 'this is the last consistent state'
          : `no consistent state is left: ${doubt}`;
        const state = consistent ? verdict : `${doubt}, so export a database with --consistent`;
        const kept =
          newestSeconds === 0
            ? 'no file could be saved'
            : `the archive has the remaining files, whose last change was at ${newest}; ${found}${state}`;
        throw new DiskError('EIO', `${zeros}the disk is damaged (${disk.problems}); ${kept}`);
      }
      if (zeros !== '') throw new DiskError('EIO', `${zeros}the rest of the archive is complete`);
    },
  });
  return readable.pipeThrough(reportDamage);
}

/**
 * Everything below a directory with its path, each directory followed by what it holds: whoever
 * unpacks the archive in this order can tell when a directory is complete.
 */
async function* below(
  disk: Disk,
  directory: DirectoryInode,
  prefix: string,
): AsyncGenerator<readonly [string, Inode]> {
  for (const [name, inode] of await whenLoaded(() => disk.entries(directory))) {
    yield [prefix + name, inode];
    if (inode.type === 'directory') yield* below(disk, inode, `${prefix}${name}/`);
  }
}

function headerOf(name: string, inode: Inode, first: string | undefined): TarHeader {
  const { mode, uid, gid, modified } = inode;
  const fitsHeader = modified.seconds >= 0 && modified.seconds < 8 ** 11;
  const common = {
    name: inode.type === 'directory' ? `${name}/` : name,
    size: 0,
    mode: mode & 0o7777,
    uid,
    gid,
    mtime: new Date(fitsHeader ? modified.seconds * 1000 : 0),
    // The header itself holds whole seconds only.
    ...(fitsHeader && modified.nanoseconds === 0 ? {} : { pax: { mtime: formatTime(modified) } }),
  };
  if (first !== undefined) return { ...common, type: 'link', linkname: first };
  switch (inode.type) {
    case 'file':
      return { ...common, type: 'file', size: inode.size };
    case 'directory':
      return { ...common, type: 'directory' };
    case 'symlink':
      return { ...common, type: 'symlink', linkname: inode.target };
  }
}

/** Readers in JavaScript drop a U+FEFF at the start of a header's field, but not in a pax record. */
function keepingMarks(header: TarHeader): TarHeader {
  const { name, linkname = '', pax } = header;
  if (!(name + linkname).includes('\ufeff')) return header;
  return { ...header, pax: { ...pax, path: name, ...(linkname !== '' && { linkpath: linkname }) } };
}
