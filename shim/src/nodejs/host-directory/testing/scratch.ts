/** A mounted scratch directory with a file beside it that no program may reach. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { WitError } from '../../../abi/errors.ts';
import { DescriptorFlags, PathFlags, type Descriptor } from '../../../generated/filesystem.ts';
import { HostDirectory, type HostDirectoryOptions } from '../index.ts';

/** The two ways to refer to files: through /proc, and by checked paths as on macOS. */
export const systems = ['linux', 'darwin'] as const;

export const FOLLOW = PathFlags.symlinkFollow;
export const READ_WRITE = DescriptorFlags.read | DescriptorFlags.write;

export interface Scratch {
  /** Has `inside`, and `outside` with the file `secret`. */
  readonly top: string;
  readonly inside: string;
  readonly outside: string;
  readonly directory: HostDirectory;
  readonly root: Descriptor;
}

export function mountScratch(t: TestContext, options: HostDirectoryOptions = {}): Scratch {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'backtab-host-')));
  const [inside, outside] = [join(top, 'inside'), join(top, 'outside')];
  mkdirSync(inside);
  mkdirSync(outside);
  writeFileSync(join(outside, 'secret'), 'secret');
  const directory = new HostDirectory(inside, options);
  t.after(() => {
    directory.close();
    rmSync(top, { recursive: true });
  });
  return { top, inside, outside, directory, root: directory.openRoot() };
}

/** The error code of an operation, or `ok`. */
export async function outcome(operation: () => unknown): Promise<string> {
  try {
    await operation();
    return 'ok';
  } catch (error) {
    if (!(error instanceof WitError)) throw error;
    return String(error.payload);
  }
}

/** Reads from an open file as text. */
export async function readText(file: Descriptor, offset = 0, length = 1 << 20): Promise<string> {
  let bytes = Buffer.alloc(0);
  await file.read(length, offset, { allocate: (count) => (bytes = Buffer.alloc(count)) });
  return bytes.toString();
}

/** Reads a file by its path as text. */
export async function readPath(base: Descriptor, path: string): Promise<string> {
  const file = await base.openAt(FOLLOW, path, 0, DescriptorFlags.read);
  try {
    return await readText(file);
  } finally {
    file[Symbol.dispose]?.();
  }
}

/** The sorted names in a directory. */
export async function list(directory: Descriptor): Promise<string[]> {
  const entries = await directory.readDirectory();
  const names = [];
  for (let entry; (entry = await entries.readDirectoryEntry());) names.push(entry.name);
  return names.sort();
}
