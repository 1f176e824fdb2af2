/** Runs the conformance programs: natively, and as components in Node with the shim under them. */
import { execFile, spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemoryStore, openDisk } from '../../../shim/src/disk/index.ts';
import { createFilesystem } from '../../../shim/src/wasi/filesystem.ts';
import { createSockets } from '../../../shim/src/wasi/sockets.ts';
import { runGuest } from '../../../shim/src/wasi/testing/run-guest.ts';

const root = join(import.meta.dirname, '../../..');

/** What one run of a program printed and how it ended. */
export interface Run {
  readonly stdout: string;
  /** The exit status, or what ended the program instead. */
  readonly end: string;
  /** The exit status as a shell has it: 134 for a program that was aborted. */
  readonly status: number;
}

/** The names of all programs: the sources beside this folder and in threads/, without their suffix. */
export function programs(): string[] {
  return globSync(['*.cc', 'threads/*.cc'], { cwd: join(root, 'tests/conformance') })
    .map((source) => source.replace(/\.cc$/, ''))
    .sort();
}

const ownNetwork = ['--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$0" "$@"'];
let allowsNamespaces: boolean | undefined;

/**
 * What gives a program about sockets a network of its own, as it has in the shim. On the machine's, a port
 * that it got for UDP or IPv6 may be another process's for TCP or IPv4.
 */
function launcherOf(program: string): readonly string[] {
  // Without a name server, Linux cannot say that a name does not exist.
  if (!program.startsWith('net-') || program === 'net-names') return [];
  allowsNamespaces ??= spawnSync('unshare', [...ownNetwork, 'true']).status === 0;
  return allowsNamespaces ? ['unshare', ...ownNetwork] : [];
}

/** Runs the native form in a directory of its own, which is removed afterwards. */
export function runNatively(program: string, args: readonly string[] = []): Promise<Run> {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-conformance-'));
  const path = join(root, 'build/native/tests/conformance', program);
  const [command = path, ...rest] = [...launcherOf(program), path, ...args];
  return new Promise((resolve) => {
    execFile(command, rest, { cwd: directory, maxBuffer: 1 << 28 }, (error, stdout, stderr) => {
      rmSync(directory, { recursive: true });
      resolve({
        stdout,
        end: error === null ? 'status 0' : `${error.message}\n${stderr}`,
        status: error?.signal ? 128 + constants.signals[error.signal] : Number(error?.code ?? 0),
      });
    });
  });
}

/** Runs the component on a fresh disk in memory, with a network of its own. */
export async function runInShim(program: string, args: readonly string[] = []): Promise<Run> {
  const bytes = readFileSync(join(root, 'build/wasm/tests/conformance', `${program}.wasm`));
  // A cache this small makes the random program's files come back from the store all the time.
  const disk = await openDisk(new MemoryStore(), { cacheSize: 1 << 20 });
  try {
    const { stdout, stderr, outcome } = await runGuest(new Uint8Array(bytes), {
      args,
      filesystem: createFilesystem({ mounts: [{ path: '/', disk }] }),
      sockets: createSockets(),
    });
    const end = outcome.kind === 'exit' ? `status ${outcome.status}` : outcome.message;
    return {
      stdout,
      end: end === 'status 0' ? end : `${end}\n${stderr}`,
      status: outcome.kind === 'exit' ? outcome.status : 134,
    };
  } finally {
    await disk.close();
  }
}
