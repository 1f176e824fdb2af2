/** What the fuzzers of tar archives and images share. */
import assert from 'node:assert/strict';
import { openArchive } from '../../../shim/src/disk/archive/open-archive.ts';
import { piecesOf, type Source } from '../../../shim/src/disk/archive/source.ts';
import { DiskError, listTree, type Disk } from '../../../shim/src/disk/index.ts';
import { testHost } from '../../../shim/src/host/testing/hosts.ts';

/** The result, or undefined for a DiskError with one of the codes that does not wrap a defect. */
export async function unlessRefused<T>(
  codes: readonly string[],
  attempt: Promise<T>,
): Promise<T | undefined> {
  try {
    return await attempt;
  } catch (error) {
    if (!(error instanceof DiskError) || !codes.includes(error.code)) throw error;
    if (/TypeError|RangeError|undefined|NaN|before its names/.test(error.message)) throw error;
    assert.ok(error.message.length < 2000, `a message has ${error.message.length} characters`);
    return undefined;
  }
}

export function mount(bytes: Uint8Array): Promise<Disk> {
  const source: Source = {
    detectsChanges: true,
    read(offset, length) {
      assert.ok(Number.isSafeInteger(offset) && offset >= 0 && Number.isSafeInteger(length));
      return Promise.resolve(bytes.slice(offset, offset + length));
    },
    readWhole: (consume) => consume(piecesOf(source)),
    reopen: () => source,
  };
  return openArchive(testHost, source, { name: 'x' });
}

/** What a program can see of each entry. Of a large file, that is its start. */
export async function describe(disk: Disk): Promise<Record<string, unknown>> {
  const described: [string, unknown][] = [];
  for (const { path, inode } of await listTree(disk, '/')) {
    const { type, mode, uid, gid, nlink } = inode;
    const { seconds, nanoseconds } = inode.modified;
    for (const number of [mode, uid, gid, nlink, seconds, nanoseconds]) {
      assert.ok(Number.isSafeInteger(number), `${path} has the number ${number}`);
    }
    // A directory without an entry of its own gets any time.
    const time = type === 'directory' ? [] : [seconds, nanoseconds];
    let contents: unknown = inode.type === 'symlink' && inode.target;
    if (inode.type === 'file') {
      const data = await disk.load(inode, 0, Math.min(inode.size, 1 << 17));
      contents = [inode.size, Buffer.from(data).toString('base64')];
    }
    described.push([`/${path}`, { type, mode, uid, gid, nlink, time, contents }]);
  }
  return Object.fromEntries(described);
}
