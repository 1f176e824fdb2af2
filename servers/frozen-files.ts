/** Makes the frozen disks that a package ships. */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Start } from '../cli/src/cluster.ts';
import { FORMAT_VERSION } from '../shim/src/disk/commit/format.ts';
import type { FrozenDisk } from '../shim/src/disk/frozen/format.ts';
import { ServerSlot } from '../shim/src/nodejs/index.ts';
import { encodeSnapshot } from './src/snapshot-file.ts';

const root = resolve(import.meta.dirname, '..');
const cache = join(root, 'build/frozen');

/**
 * Returns the path of a snapshot file with a disk. It is made again only if its inputs change.
 *
 * @param paths - The files that it is made of.
 * @param settings - All else that it depends on, as a JSON value.
 */
export async function frozenFile(
  paths: readonly string[],
  settings: unknown,
  make: () => Promise<FrozenDisk>,
): Promise<string> {
  const hash = createHash('sha256').update(JSON.stringify([FORMAT_VERSION, settings]));
  for (const path of [import.meta.filename, ...paths]) hash.update(readFileSync(path));
  const file = join(cache, hash.digest('hex'));
  if (existsSync(file)) return file;
  const bytes = await encodeSnapshot({ server: '', options: {}, files: {}, disk: await make() });
  // Tests stage the same package concurrently.
  const temporary = join(cache, randomUUID());
  mkdirSync(cache, { recursive: true });
  writeFileSync(temporary, bytes);
  renameSync(temporary, file);
  return file;
}

/**
 * Runs a program to its end, and resolves to its root disk.
 *
 * @param mounted - What its disks in memory start with, by mount point.
 * @param input - Its standard input.
 */
export async function diskAfter(
  { program, args, env, file, tmp }: Start,
  mounted: Readonly<Record<string, FrozenDisk>>,
  input = new Uint8Array(0),
): Promise<FrozenDisk> {
  const slot = new ServerSlot();
  const node = slot.spawn(
    {
      ...{ program, args, env },
      files: Object.fromEntries(file.map(({ guest, host }) => [guest, readFileSync(host)])),
      mounts: tmp.map((path) => ({ path, readOnly: false })),
      workerUrl: join(root, 'shim/dist/node-worker.cjs'),
    },
    mounted,
  );
  const writer = node.stdin.getWriter();
  // A program that fails need not read all of it.
  void Promise.allSettled([writer.write(input), writer.close()]);
  try {
    const [{ status, message }, ...output] = await Promise.all([
      node.exited,
      text(node.stdout),
      text(node.stderr),
    ]);
    const disk = status === 0 && (await slot.request({ type: 'freeze', files: {} })).frozen;
    if (!disk) throw new Error(`${program} has failed: ${message ?? output.join('')}`);
    return disk;
  } finally {
    await slot.close();
  }
}
