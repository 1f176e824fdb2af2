/** Compiles the programs of servers once for all their workers. */
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Cancel } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { embeddedProgram, withoutProgram } from '../wasi/processes/image.ts';
import type { SplitProgram } from '../wasi/processes/split-program.ts';
import { enableFeatures } from './engine.ts';

/** How long a program is kept after the last start of a server, in milliseconds. */
const KEPT_FOR_MS = 60_000;

/** The programs of recent servers. */
export class SplitPrograms {
  readonly #host: Host;
  readonly #byUrl = new Map<
    string,
    { program: Promise<SplitProgram | undefined>; cancel: Cancel }
  >();

  /** @param host - Its timers must not keep the process alive. */
  constructor(host: Host) {
    this.#host = host;
  }

  /** Resolves to undefined for a program without processes, and after a failure, which its worker then reports. */
  of({ href }: URL): Promise<SplitProgram | undefined> {
    const known = this.#byUrl.get(href);
    known?.cancel();
    const program = known?.program ?? split(this.#host, href).catch(() => undefined);
    const cancel = this.#host.after(KEPT_FOR_MS, () => this.#byUrl.delete(href));
    this.#byUrl.set(href, { program, cancel });
    return program;
  }
}

async function split(host: Host, url: string): Promise<SplitProgram | undefined> {
  const { buffer, byteOffset, length } = await readFile(fileURLToPath(url));
  const file = new Uint8Array(buffer, byteOffset, length);
  const first = embeddedProgram(file);
  if (first === undefined) return undefined;
  enableFeatures();
  const [kernel, compiling] = [withoutProgram(file), host.compile(first)];
  // The compiler has its own copy, and this frees ours before the next garbage collection.
  if (length === buffer.byteLength) buffer.transfer(0);
  return { kernel, module: await compiling };
}
