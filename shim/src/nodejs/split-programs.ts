/** Compiles the programs of servers once for all their workers. */
import { constants, open } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { isHeld } from '../common/held-files.ts';
import type { Cancel } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { perHost } from '../host/per-host.ts';
import { embeddedProgram, withoutProgram } from '../wasi/processes/image.ts';
import type { SplitProgram } from '../wasi/processes/split-program.ts';
import { enableFeatures } from './engine.ts';

/**
 * How long a program is kept after the last start of a server, in milliseconds. The timer keeps all the
 * memory of a finished test file of Jest, so it is short.
 */
const KEPT_FOR_MS = 5000;

const programsOf = perHost(() => ({
  recent: new Map<string, { program: Promise<SplitProgram | undefined>; cancel: Cancel }>(),
  /** Those that a server still has. */
  inUse: new Map<string, WeakRef<SplitProgram>>(),
}));

/**
 * Resolves to undefined for a program without processes, and after a failure, which its worker then reports.
 *
 * @param host - Its timers must not keep the process alive.
 */
export async function splitProgram(host: Host, { href }: URL): Promise<SplitProgram | undefined> {
  const { recent, inUse } = programsOf(host);
  const known = recent.get(href);
  known?.cancel();
  const program =
    known?.program ??
    Promise.resolve(inUse.get(href)?.deref() ?? split(host, href).catch(() => undefined));
  recent.set(href, { program, cancel: host.after(KEPT_FOR_MS, () => recent.delete(href)) });
  const result = await program;
  if (result !== undefined) inUse.set(href, new WeakRef(result));
  return result;
}

async function split(host: Host, url: string): Promise<SplitProgram | undefined> {
  // Each worker then reads it in a way that keeps the process's locks.
  if (isHeld(fileURLToPath(url))) return undefined;
  const file = await readResizable(fileURLToPath(url));
  const first = embeddedProgram(file);
  if (first === undefined) return undefined;
  enableFeatures();
  const [kernel, compiling] = [withoutProgram(file), host.compile(first)];
  // The compiler has its own copy, and this frees ours before the next garbage collection.
  file.buffer.resize(0);
  return { kernel, module: await compiling };
}

/**
 * Reads a file into a buffer that does not come from malloc. Once glibc has freed a block of this size, it
 * keeps twice as much free memory in the arena of each thread.
 */
async function readResizable(path: string): Promise<Uint8Array<ArrayBuffer>> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const { size } = await file.stat();
    const bytes = new Uint8Array(new ArrayBuffer(size, { maxByteLength: size }), 0, size);
    for (let at = 0; at < size;) {
      const { bytesRead } = await file.read(bytes, at, size - at);
      if (bytesRead === 0) throw new Error(`${path} has changed while it was read`);
      at += bytesRead;
    }
    return bytes;
  } finally {
    await file.close();
  }
}
