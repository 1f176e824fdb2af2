import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  createWriteStream,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, join, posix, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { packTar } from 'modern-tar/fs';
import { RemoteError, type DiskRequest, type PageConnection } from '../client/page-connection.ts';
import type { Progress } from '../client/progress.ts';
import type { RemoteDisk } from '../client/remote-disk.ts';
import { copyInput, through } from '../client/stdio.ts';
import { fileError, messageOf, ToolError } from '../errors.ts';
import { checkNamesBelow, checkPackedPath } from '../host-names.ts';
import { readDiskPath, type DiskPath } from '../options.ts';
import { diskOf } from './disk.ts';
import { withPage, type ProfileOptions } from './with-page.ts';

type CopyOptions = ProfileOptions & { recursive?: boolean };

/**
 * A path on a disk, if an argument of `cp` names one: only those have a colon. A file of this machine
 * with a colon in its name is written `./a:b`.
 */
function diskSide(argument: string): DiskPath | undefined {
  return argument.includes(':') ? readDiskPath(argument) : undefined;
}

/** Copies files and trees between this machine and a disk, with the rules of cp. */
export function copy(args: readonly string[], options: CopyOptions): Promise<number> {
  const target = args.at(-1) ?? '';
  const sources = args.slice(0, -1);
  if (sources.length === 0)
    throw new ToolError(
      `missing target after ${target}; the usage is backtab disk cp SOURCE... TARGET`,
    );
  const to = diskSide(target);
  const from = sources.map(diskSide).filter((path) => path !== undefined);
  if (to && from.length === 0) {
    const files = sources.map((source) => hostFile(source, options));
    return withPage(options, true, async (page, progress) => {
      await copyIn(diskOf(page, to, options), files, to.path ?? '/', progress);
      return 0;
    });
  }
  if (!to && from.length === sources.length) {
    return withPage(options, false, async (page, progress) => {
      await copyOut(page, from, target, options, progress);
      return 0;
    });
  }
  throw new ToolError(
    to
      ? 'cp cannot copy between disks; use backtab disk export DISK | backtab disk import DISK'
      : 'either the sources or the target must be on a disk, written DISK:PATH',
  );
}

interface HostFile {
  readonly name: string;
  readonly source: string;
  readonly type: 'file' | 'directory';
  /** In bytes; of a directory, the sum of its files. */
  readonly size: number;
}

function hostFile(path: string, { recursive }: CopyOptions): HostFile {
  try {
    const stats = statSync(path);
    const type = stats.isDirectory() ? 'directory' : 'file';
    if (type === 'directory' && recursive !== true) throw needsRecursion(path);
    const source = realpathSync(path);
    if (type === 'directory') checkNamesBelow(source);
    const size = type === 'directory' ? sizeBelow(source) : stats.size;
    // Also `.` and `..` have a name there.
    return { name: basename(resolve(path)), source, type, size };
  } catch (error) {
    throw fileError(path, error);
  }
}

const IMPORT = 'backtab disk import';

/** @throws ToolError for a name that cannot be copied */
function sizeBelow(directory: string): number {
  return readdirSync(directory).reduce((sum, name) => {
    checkPackedPath(`./${name}`, IMPORT);
    const stats = lstatSync(join(directory, name));
    return sum + (stats.isDirectory() ? sizeBelow(join(directory, name)) : stats.size);
  }, 0);
}

function needsRecursion(path: string): ToolError {
  return new ToolError(`${path} is a directory: to copy it and its contents, use -r`);
}

async function copyIn(
  disk: RemoteDisk,
  files: readonly HostFile[],
  target: string,
  progress: Progress,
): Promise<void> {
  const isDirectory = target.endsWith('/') || (await leadsToDirectory(disk, target));
  if (!isDirectory && files.length > 1) throw new ToolError(`${target} is not a directory`);
  const entries = files.map(({ name, source, type }) => ({
    type,
    source,
    target: isDirectory ? name : posix.basename(target),
  }));
  for (const entry of entries) checkPackedPath(entry.target, IMPORT);
  const archive = packTar(entries);
  let failure: unknown;
  archive.once('error', (error) => (failure = error));
  const { input, done } = disk.write('import', isDirectory ? target : posix.dirname(target));
  const total = files.reduce((sum, { size }) => sum + size, 0);
  await copyInput(archive, through(progress.transfer('copying', total), input));
  try {
    await done;
  } catch (error) {
    // What could not be read here says more than that the archive was not whole.
    throw failure === undefined ? error : new ToolError(messageOf(failure));
  }
}

/** Whether there is a directory, perhaps behind a symbolic link. */
async function leadsToDirectory(disk: RemoteDisk, path: string): Promise<boolean> {
  try {
    await disk.stat(`${path}/.`);
    return true;
  } catch (error) {
    if (error instanceof RemoteError && ['ENOENT', 'ENOTDIR'].includes(error.code ?? '')) {
      return false;
    }
    throw error;
  }
}

async function copyOut(
  page: PageConnection,
  sources: readonly DiskPath[],
  target: string,
  options: CopyOptions,
  progress: Progress,
): Promise<void> {
  const isDirectory = statSync(target, { throwIfNoEntry: false })?.isDirectory() === true;
  if (!isDirectory && sources.length > 1) throw new ToolError(`${target} is not a directory`);
  for (const source of sources) {
    const { path = '/' } = source;
    const disk = diskOf(page, source, options);
    const { type, mode, size } = await disk.stat(path);
    const to = isDirectory ? join(target, posix.basename(path) || source.disk) : target;
    if (type === 'directory' && options.recursive !== true) {
      throw needsRecursion(`${source.disk}:${path}`);
    }
    const { output, done } = disk.read(type === 'directory' ? 'export' : 'stream', path);
    const meter = progress.transfer('copying', type === 'file' ? size : undefined);
    const request = { output: output.pipeThrough(meter), done };
    if (type === 'directory') await unpack(request, to);
    // A symbolic link's own mode is not that of the file.
    else await save(request, to, type === 'file' ? mode : 0o666);
  }
}

/** Writes a file, or leaves none. What cannot be opened, or is no file but a device, stays. */
async function save({ output, done }: DiskRequest, to: string, mode: number): Promise<void> {
  try {
    const fd = openSync(to, 'w', mode);
    const isFile = fstatSync(fd).isFile();
    try {
      await pipeline(Readable.from(output), createWriteStream(to, { fd }));
      await done;
    } catch (error) {
      if (isFile) rmSync(realpathSync(to), { force: true });
      throw error;
    }
  } catch (error) {
    throw fileError(to, error);
  }
}

/**
 * Unpacks an archive into a directory with this machine's tar: it keeps symbolic links that lead
 * elsewhere and never writes through them.
 */
async function unpack({ output, done }: DiskRequest, to: string): Promise<void> {
  try {
    mkdirSync(to, { recursive: true });
  } catch (error) {
    throw fileError(to, error);
  }
  const tar = spawn('tar', ['-x', '-f', '-', '--no-same-owner', '-C', to], {
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  const [copied] = await Promise.allSettled([
    pipeline(Readable.from(output), tar.stdin),
    once(tar, 'close'),
  ]);
  // Why the archive is not whole says more than that tar misses the rest.
  if (copied.status === 'fulfilled') await done;
  else if (copied.reason instanceof ToolError) throw copied.reason;
  // It says itself what is wrong; a pipe that it closes early is part of that.
  if (tar.exitCode !== 0) throw new ToolError(`tar could not unpack all files to ${to}`);
}
