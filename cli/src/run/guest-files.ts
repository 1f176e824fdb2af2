import { accessSync, constants, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { NodeDescription } from '../../../shim/src/nodejs/description.ts';
import { fileError, fileProblem, ToolError } from '../../../builder/errors.ts';
import { namesIn } from '../common/files/host-names.ts';
import { HostTree } from '../common/files/host-tree.ts';
import { leavesOut } from '../common/files/special-files.ts';
import type { PathPair } from '../common/flags/options.ts';
import { thisPlatform, type Platform } from '../../../builder/platform.ts';
import type { RuntimeOptions } from '../browser/runtime.ts';

function failure(option: string, { guest, host }: PathPair, error: unknown): ToolError {
  return new ToolError(`${option} ${guest}=${host}: ${fileProblem(error)}`);
}

/**
 * Reads what `--file` and `--dir` name, in that order, so that a single file wins over a tree.
 *
 * @param dashes - what these names begin with where the user wrote them, for messages
 * @returns contents by guest path; a directory's path ends in `/` and has none
 * @throws ToolError when something cannot be read
 */
export function readGuestFiles(
  files: readonly PathPair[],
  directories: readonly PathPair[],
  dashes: '--' | '' = '--',
): Map<string, Uint8Array> {
  const contents = new Map<string, Uint8Array>();
  const readTree = (guest: string, host: string) => {
    contents.set(guest === '/' ? guest : `${guest}/`, new Uint8Array());
    for (const name of namesIn(host)) {
      const below = {
        guest: guest === '/' ? `/${name}` : `${guest}/${name}`,
        host: join(host, name),
      };
      const stats = statSync(below.host);
      if (stats.isDirectory()) readTree(below.guest, below.host);
      else if (!leavesOut(below.host, stats)) contents.set(below.guest, readFileSync(below.host));
    }
  };
  for (const pair of directories) {
    try {
      readTree(pair.guest, pair.host);
    } catch (error) {
      throw failure(`${dashes}dir`, pair, error);
    }
  }
  for (const pair of files) {
    try {
      contents.set(pair.guest, readFileSync(pair.host));
    } catch (error) {
      throw failure(`${dashes}file`, pair, error);
    }
  }
  return contents;
}

/** @throws ToolError when a node mounts something of this machine that it cannot use */
export function checkMounts({ mounts }: NodeDescription, { runtime }: RuntimeOptions): void {
  for (const { path: guest, archive, directory } of mounts) {
    if (directory !== undefined && runtime !== 'node') {
      throw new ToolError(
        `a browser cannot mount a directory of this machine at ${guest}; use --runtime node, or copy it in with --dir`,
      );
    }
    if (archive?.startsWith('file:') !== true) continue;
    let path = archive;
    try {
      path = fileURLToPath(archive);
      accessSync(path, constants.R_OK);
      if (statSync(path).isFile()) continue;
    } catch (error) {
      throw fileError(path, error);
    }
    throw new ToolError(
      `${path} is not a file; to mount a directory, use --bind or "backtab image"`,
    );
  }
}

/**
 * Writes what `--out` names from what a node left: a file to the host's path, a directory's whole
 * tree below it. The node's files may be lost afterwards, so one failure does not stop the rest.
 *
 * @throws ToolError for the first of which the program left nothing, or that cannot be written
 */
export function writeOutputs(
  pairs: readonly PathPair[],
  outputs: ReadonlyMap<string, Uint8Array>,
  platform = thisPlatform(),
): void {
  let firstFailure: ToolError | undefined;
  for (const pair of pairs) {
    try {
      writeOutput(pair, outputs, platform);
    } catch (error) {
      firstFailure ??= failure('--out', pair, error);
    }
  }
  if (firstFailure !== undefined) throw firstFailure;
}

function writeOutput(
  { guest, host }: PathPair,
  outputs: ReadonlyMap<string, Uint8Array>,
  platform: Platform,
): void {
  const file = guest === '/' ? undefined : outputs.get(guest);
  if (file) {
    mkdirSync(dirname(host), { recursive: true });
    writeFileSync(host, file);
    return;
  }
  const prefix = guest === '/' ? guest : `${guest}/`;
  const below = [...outputs].filter(([path]) => path.startsWith(prefix));
  if (below.length === 0) throw new Error('the program did not create this file');
  const tree = new HostTree(host, platform);
  for (const [path, bytes] of below) {
    const name = path.slice(prefix.length);
    try {
      if (name.endsWith('/')) tree.makeDirectory(name.slice(0, -1));
      else if (name !== '') tree.writeFile(name, bytes);
    } catch (error) {
      tree.skip(path, error);
    }
  }
  tree.checkComplete();
}
