/** A new user without privileges, who has only the packages and some tools. */
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { toolchain } from '../../../builder/checkout.ts';
import { tarballOf } from '../../../release/servers/packed.ts';
import { runOk } from '../../support/sdk.ts';
import { Project } from './project.ts';

const NOBODY = 65534;
const isRoot = process.getuid?.() === 0;

/** The packages are read-only for the user. */
export class UnprivilegedProject extends Project {
  readonly home = join(this.directory, 'home');
  readonly cwd = join(this.home, 'my project');
  readonly #path = ['/usr/local/bin', '/usr/bin', '/bin'];

  /** Gives the user the home, the packages and these components of sdk/setup.sh. */
  async setUp(...components: string[]): Promise<void> {
    await this.install(await tarballOf('backtab'), await tarballOf('sdk'));
    for (const name of components) {
      // The user may be unable to read the checkout.
      await runOk('cp', ['-a', `${toolchain}/${name}/.`, join(this.directory, name)]);
      this.#path.unshift(join(this.directory, name, 'bin'));
    }
    chmodSync(this.directory, 0o755);
    if (isRoot) await runOk('chown', ['-R', `${NOBODY}`, this.home]);
    await this.backtab('setup');
  }

  /** Resolves to the command's standard output, followed by its standard error. */
  readonly backtab = async (words: string): Promise<string> => {
    const user = ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
    const env = [
      '-i',
      `HOME=${this.home}`,
      `PATH=${this.#path.join(':')}`,
      'GOPROXY=off',
      'BACKTAB_DEBIAN_SNAPSHOT=no',
      ...(isRoot ? user : []),
    ];
    const command = [join(this.directory, 'node_modules/.bin/backtab'), ...words.split(' ')];
    const { stdout, stderr } = await runOk('env', [...env, ...command], { cwd: this.cwd });
    return stdout + stderr;
  };
}
