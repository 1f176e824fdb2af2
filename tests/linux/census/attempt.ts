/** Builds one of Debian's source packages and runs its tests, without privileges and without a network. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root, toolchain } from '../../../builder/checkout.ts';
import { download, unpack } from '../../../builder/toolchain/debian.ts';
import { backtabCommand } from '../../../release/installed.ts';
import { isolatedUser } from '../../support/isolation.ts';
import { runOk } from '../../support/sdk.ts';
import { isRoot, NOBODY } from '../common/unprivileged.ts';
import { outcomeOf, type Outcome } from './outcome.ts';

export type Way = 'native' | 'backtab';

export const commands = join(import.meta.dirname, 'commands.sh');
const work = join(root, 'build/census');
const prefix = join(work, 'prefix');

/** Only a build or a test that hangs takes as long. */
const timeoutMs = 30 * 60_000;

/** The sources are Debian's, and newer compilers refuse some, so Debian's come first natively. */
export const paths: Record<Way, string> = {
  native: '/usr/bin:/bin:/usr/local/bin',
  backtab: `${dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`,
};

export const sourceOf = (name: string): ReturnType<typeof download> =>
  download({ name, release: 'trixie' });

export const logOf = (way: Way, name: string): string => join(work, way, `${name}.log`);

async function handOver(directory: string): Promise<void> {
  if (isRoot) await runOk('chown', ['-R', `${NOBODY}:${NOBODY}`, directory]);
}

/** Installs the ports that all packages get. */
export async function addPorts(names: readonly string[]): Promise<void> {
  const env = { ...process.env, BACKTAB_PREFIX: prefix, BACKTAB_TOOLCHAIN: toolchain };
  rmSync(prefix, { recursive: true, force: true });
  await runOk(backtabCommand, ['port', 'add', ...names], { env });
  await handOver(prefix);
}

/** The files of an attempt that has failed stay beside its log. */
export async function attempt(way: Way, name: string): Promise<Outcome> {
  const home = join(work, way, name);
  rmSync(home, { recursive: true, force: true });
  await unpack((await sourceOf(name)).path, join(home, 'source'));
  mkdirSync(join(home, 'tmp'));
  await handOver(home);
  const env = {
    PATH: paths[way],
    // Without this, CMake 4 refuses the projects that ask for an older one.
    CMAKE_POLICY_VERSION_MINIMUM: '3.5',
    LC_ALL: 'C.UTF-8',
    HOME: home,
    TMPDIR: join(home, 'tmp'),
    BACKTAB_PREFIX: prefix,
    BACKTAB_TOOLCHAIN: toolchain,
  };
  const words = [...isolatedUser, 'bash', commands, ...(way === 'native' ? [] : [backtabCommand])];
  const log = openSync(logOf(way, name), 'w');
  const child = spawn(words[0] ?? '', words.slice(1), {
    cwd: join(home, 'source'),
    env,
    stdio: ['ignore', log, log],
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  await once(child, 'exit').finally(() => closeSync(log));
  const outcome = outcomeOf(readFileSync(logOf(way, name), 'latin1'));
  if (outcome.stage === 'passed') rmSync(home, { recursive: true, force: true });
  return outcome;
}
