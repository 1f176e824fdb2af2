/** Compiles the programs of servers once for all their workers. */
import { statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Cancel } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { embeddedProgram, withoutProgram } from '../wasi/processes/image.ts';
import type { SplitProgram } from '../wasi/processes/split-program.ts';
import { enableFeatures } from './engine.ts';
import { mainRealm } from './globals.ts';

/** How long a program is kept after the last start of a server, in milliseconds. */
const KEPT_FOR_MS = 60_000;

type Kept = Map<
  string,
  { readonly program: Promise<SplitProgram | undefined>; readonly cancel: Cancel }
>;

// cast: only this file uses the symbol.
const holder = mainRealm as unknown as Record<symbol, Kept | undefined>;

/** By path and version. The copies of this package share it, for the reason that code-cache.ts gives. */
const kept: Kept = (holder[Symbol.for('backtab.programs.1')] ??= new mainRealm.Map());

/**
 * Resolves to undefined for a program without processes, and after a failure, which its worker then reports.
 *
 * @param host - Its timers must not keep the process alive.
 */
export async function splitProgram(host: Host, url: URL): Promise<SplitProgram | undefined> {
  try {
    const path = fileURLToPath(url.href);
    const key = `${statSync(path).ctimeMs} ${path}`;
    const known = kept.get(key);
    known?.cancel();
    const program = known?.program ?? split(host, path);
    kept.set(key, { program, cancel: host.after(KEPT_FOR_MS, () => kept.delete(key)) });
    return await program;
  } catch {
    return undefined;
  }
}

async function split(host: Host, path: string): Promise<SplitProgram | undefined> {
  const { buffer, byteOffset, length } = await readFile(path);
  const file = new Uint8Array(buffer, byteOffset, length);
  const first = embeddedProgram(file);
  if (first === undefined) return undefined;
  enableFeatures();
  const [kernel, compiling] = [withoutProgram(file), host.compile(first)];
  // The compiler has its own copy, and this frees ours before the next garbage collection.
  if (length === buffer.byteLength) buffer.transfer(0);
  return { kernel, module: await compiling };
}
