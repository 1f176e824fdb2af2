/** Files of a bounded cache directory, which several processes may use concurrently. */
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { crc32 } from 'node:zlib';

const MAX_FILES = 16;

/** The newest file stays even if it is larger. */
const MAX_BYTES = 2 ** 30;

const CHECKSUM_BYTES = 4;

/** Those of `.cache/backtab/NAME`. A missing home directory stays missing. */
const MAX_NEW_DIRECTORIES = 3;

/** Undefined unless the file is intact, and this user's. */
export function readCacheFile(file: string): Buffer | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = fs.openSync(file, 'r');
    const { uid } = fs.fstatSync(descriptor);
    if (uid !== (process.geteuid?.() ?? uid)) return undefined;
    const bytes = fs.readFileSync(descriptor);
    const contents = bytes.subarray(0, -CHECKSUM_BYTES);
    return bytes.readUInt32LE(contents.length) === crc32(contents) ? contents : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) fs.closeSync(descriptor);
  }
}

/**
 * Replaces a file atomically, and removes the oldest ones beside it that exceed the limits.
 *
 * @param make - Is not called if the directory is read-only.
 */
export function writeCacheFile(file: string, make: () => Uint8Array): void {
  const [directory, draft] = [dirname(file), `${file}.${process.pid}.${threadId}`];
  makeOwnDirectory(directory, MAX_NEW_DIRECTORIES);
  fs.accessSync(directory, fs.constants.W_OK);
  const [contents, checksum] = [make(), Buffer.alloc(CHECKSUM_BYTES)];
  checksum.writeUInt32LE(crc32(contents));
  makeRoom(directory, contents.length);
  try {
    fs.writeFileSync(draft, Buffer.concat([contents, checksum]), { mode: 0o600, flag: 'wx' });
    fs.renameSync(draft, file);
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

/** The draft of a process that was killed ages like any other file. */
function makeRoom(directory: string, bytes: number): void {
  const newestFirst = fs
    .readdirSync(directory)
    .flatMap((name) => {
      const path = join(directory, name);
      const status = fs.statSync(path, { throwIfNoEntry: false });
      return status ? { path, size: status.size, mtimeMs: status.mtimeMs } : [];
    })
    .sort((a, b) => b.mtimeMs - a.mtimeMs);
  let total = bytes;
  for (const [index, { path, size }] of newestFirst.entries()) {
    total += size;
    if (index + 1 >= MAX_FILES || total > MAX_BYTES) fs.rmSync(path, { force: true });
  }
}

/** Under sudo, a directory of root's would lock the user out of their own cache. */
function makeOwnDirectory(directory: string, levels: number): void {
  const found = fs.statSync(directory, { throwIfNoEntry: levels === 0 });
  if (found === undefined) {
    makeOwnDirectory(dirname(directory), levels - 1);
    // Another process may have been faster.
    fs.mkdirSync(directory, { recursive: true });
  } else if (process.geteuid?.() === 0 && found.uid !== 0) {
    throw new Error(`${directory} belongs to another user`);
  }
}
