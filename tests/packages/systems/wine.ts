/** A project on Node.js for Windows, in a new installation of Wine. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolchain } from '../../../builder/checkout.ts';
import { tarballOf } from '../../../release/servers/packed.ts';
import { runOk, type ToolResult } from '../../support/sdk.ts';
import { write } from '../databases/project.ts';
import { succeeds, type System } from './system.ts';

const at = (path: string): string => join(toolchain, 'wine', path);

/** The project's folder on the drive C:. */
export const FOLDER = 'dev/my café (1)';

/** The tool, as Node.js runs it there. */
export const TOOL = 'node_modules/backtab/backtab';

export class Windows implements System {
  readonly #home = fs.mkdtempSync(join(tmpdir(), 'backtab-wine-'));
  readonly directory = join(this.#home, 'prefix/drive_c', FOLDER);
  /** The drive D:. */
  readonly otherDrive = join(this.#home, 'd');
  /** Nothing is inherited, since Debian's Wine aborts if TMPDIR is set. */
  readonly #env = {
    ...{ HOME: this.#home, LC_ALL: 'C.UTF-8', NO_COLOR: '1' },
    ...{ WINEPREFIX: join(this.#home, 'prefix'), WINEDEBUG: '-all' },
    ...{ WINELOADER: at('usr/lib/wine/wine64'), WINESERVER: at('usr/lib/wine/wineserver64') },
    WINEPATH: `Z:${at('bin')}`.replaceAll('/', '\\'),
    // Without the first two, Wine would download Mono and Gecko.
    WINEDLLOVERRIDES: 'mscoree=;mshtml=;winemenubuilder.exe=;winedbg.exe=',
    ...{ npm_config_offline: 'true', npm_config_update_notifier: 'false' },
  };

  /** Installs backtab, servers and packages of the registry. Linux's npm does that, because it is faster. */
  async install(servers: readonly string[], ...packages: string[]): Promise<void> {
    write(this.directory, 'package.json', '{ "private": true, "type": "module" }');
    for (const name of ['backtab', ...servers]) packages.push(await tarballOf(name));
    const target = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-bin-links'];
    const options = ['--prefer-offline', '--no-audit', '--no-fund', ...target];
    await runOk('npm', ['install', ...options, ...packages], { cwd: this.directory });
    // Otherwise Wine may shut down between two commands, and boot again.
    spawnSync(this.#env.WINESERVER, ['--persistent=60'], { env: this.#env, stdio: 'ignore' });
    await succeeds(this.node('--version'));
    fs.mkdirSync(this.otherDrive);
    fs.rmSync(join(this.#home, 'prefix/dosdevices/d:'), { force: true });
    fs.symlinkSync(this.otherDrive, join(this.#home, 'prefix/dosdevices/d:'));
  }

  /** Writes the files in `node_modules/.bin` that npm writes for a script on Windows. */
  async addCommand(name: string, script: string): Promise<void> {
    const load = createRequire(at('bin/node_modules/npm/index.js'));
    // cast: the package has no types.
    const shim = load('cmd-shim') as (from: string, to: string) => Promise<void>;
    await shim(join(this.directory, script), join(this.directory, 'node_modules/.bin', name));
  }

  async node(...args: string[]): Promise<ToolResult> {
    // Node.js for Windows cannot use a pipe of Linux.
    using folder = fs.mkdtempDisposableSync(join(this.#home, 'output-'));
    const files = ['stdout', 'stderr'].map((name) => join(folder.path, name));
    const outputs = files.map((file) => fs.openSync(file, 'a'));
    const child = spawn(this.#env.WINELOADER, [at('bin/node.exe'), ...args], {
      ...{ cwd: this.directory, env: this.#env },
      stdio: ['ignore', ...outputs],
    });
    for (const fd of outputs) fs.closeSync(fd);
    await once(child, 'exit');
    const [stdout = '', stderr = ''] = files.map((file) => fs.readFileSync(file, 'utf8'));
    return { status: child.exitCode, stdout, stderr };
  }

  /** Ends the processes of this installation, and removes it. */
  remove(): void {
    for (const step of ['--kill', '--wait'])
      spawnSync(this.#env.WINESERVER, [step], { env: this.#env });
    fs.rmSync(this.#home, { recursive: true, maxRetries: 20 });
  }
}
