/** Runs the functions of recipes. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, realpathSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { ToolError } from '../errors.ts';
import { thisPlatform } from '../platform.ts';
import type { Recipe } from './recipe.ts';

/**
 * PostgreSQL, HAProxy and others record the paths of their compiler and build directory. So builds run in
 * a mount namespace with the toolchain here, and give the same bytes wherever it really is.
 */
const FIXED_TOOLCHAIN = '/var/opt';

/** The compilers always search the default prefix, where configure would find what no recipe has named. */
const MOUNTS = `mount -t tmpfs empty "$0/prefix"; mount --rbind "$0" ${FIXED_TOOLCHAIN}; exec "$@"`;

/**
 * Runs a command, and ends its whole process group when standard input ends. That is a pipe from this
 * process, so a build does not outlive it, whichever signal ends it.
 */
const TETHERED = 'exec 3<&0 </dev/null; (read -r _ <&3; kill 0) & exec "$@" 3<&-';

/** What the make that has started this process was told is not for the ports' own Makefiles. */
const hiddenVariables = ['MFLAGS', 'MAKELEVEL', 'PROGRAM', 'TEST', 'PORTS', 'SERVERS', 'DESTDIR'];

/** A path to a directory that Makefiles can use: its own, or a link to it. */
export function plainPath(root: string, path: string): string {
  if (/^[\w/.+@~-]+$/.test(path)) return path;
  const args = [join(root, 'ports/port.sh'), 'plain', path];
  return execFileSync('bash', args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trim();
}

/** Where and how the builds of one toolchain run. */
export class Steps {
  readonly #root: string;
  readonly #toolchain: string;
  /** The words that run a command in the namespace. None on a machine that does not allow one. */
  readonly #enter: readonly string[];
  /** The path of the toolchain for a build. */
  readonly #visible: string;

  constructor(root: string, toolchain: string) {
    this.#root = root;
    this.#toolchain = toolchain;
    mkdirSync(join(toolchain, 'prefix'), { recursive: true });
    const user = thisPlatform().isRoot ? [] : ['--map-current-user', '--keep-caps'];
    const enter = ['--mount', ...user, 'sh', '-ec', MOUNTS, toolchain];
    const hidesUs = [root, toolchain, process.execPath, '.'].some((path) =>
      realpathSync(path).startsWith(`${FIXED_TOOLCHAIN}/`),
    );
    const isAllowed =
      !hidesUs &&
      existsSync(FIXED_TOOLCHAIN) &&
      spawnSync('unshare', [...enter, 'true']).status === 0;
    this.#enter = isAllowed ? ['unshare', ...enter] : [];
    this.#visible = isAllowed ? FIXED_TOOLCHAIN : plainPath(root, toolchain);
  }

  /** Whether builds are independent of where the toolchain is. */
  get isIsolated(): boolean {
    return this.#enter.length > 0;
  }

  /** The path at which a build sees something that is in the toolchain's directory. */
  visible(path: string): string {
    return join(this.#visible, relative(this.#toolchain, path));
  }

  /**
   * Runs a function of a recipe, if it has that one.
   *
   * @param work - the port's directory in the cache
   * @throws ToolError if it fails
   */
  async run(
    step: 'native' | 'build' | 'programs',
    recipe: Recipe,
    work: string,
    flags: NodeJS.ProcessEnv,
  ): Promise<void> {
    if (!recipe.functions.has(step)) return;
    const env = {
      ...process.env,
      ...Object.fromEntries(hiddenVariables.map((name) => [name, undefined])),
      ...flags,
      MAKEFLAGS: `-j${process.env['BACKTAB_JOBS'] || availableParallelism()}`,
      BACKTAB_TOOLCHAIN: this.#visible,
      BACKTAB_WORK: this.visible(work),
      BACKTAB_PREFIX: this.visible(join(work, 'prefix')),
      BACKTAB_LAUNCHER: join(this.#root, 'backtab'),
      // OpenSSL records when it was built, and takes 0 for "now".
      SOURCE_DATE_EPOCH: '1',
      // Redis records the commit of whichever repository it finds itself in.
      GIT_CEILING_DIRECTORIES: this.visible(work),
    };
    const script = join(this.#root, 'ports/port.sh');
    // The runner of the build's programs has to be inside the namespace.
    const wrapper = step === 'native' ? [] : [process.execPath, env.BACKTAB_LAUNCHER, 'env'];
    const command = [...this.#enter, ...wrapper, 'bash', script, step, recipe.folder];
    const log = join(work, 'log');
    const output = openSync(log, 'a');
    const child = spawn('sh', ['-c', TETHERED, 'sh', ...command], {
      env,
      stdio: ['pipe', output, output],
      detached: true,
    });
    closeSync(output);
    await once(child, 'exit');
    if (child.exitCode === 0) return;
    console.error(readFileSync(log, 'utf8').trimEnd().split('\n').slice(-15).join('\n'));
    throw new ToolError(
      `the port ${recipe.name} could not be built; the whole output is in ${log}`,
    );
  }
}
