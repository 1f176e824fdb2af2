/**
 * Installs tarballs outside the checkout, and makes tests use them. The checkout's own builds are moved
 * away meanwhile, and links to the installed ones take their places. So no import, URL or command leads to
 * the checkout's build. After a kill, `make typescript` removes the links.
 */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, dirname, join } from 'node:path';
import { root } from '../builder/checkout.ts';
import { digestOfPath } from '../builder/digest.ts';
import type { Group } from '../tests/support/group.ts';
import { withServers } from './applications.ts';
import { installPackages, packageNames } from './packages.ts';

const BUILDS = ['shim/dist', 'build/cli'];

const setAside = (build: string): string => join(root, 'build', `own-${basename(build)}`);

/** The packages that some groups use. */
export function packagesFor(groups: readonly Group[]): string[] {
  const ports = withServers(groups.flatMap((group) => group.ports ?? [])).map(({ name }) => name);
  const used = ['backtab', ...ports, ...groups.map((group) => group.package)];
  return packageNames().filter((name) => used.includes(name));
}

/** While it exists, the processes that this one starts use the installed packages. */
export class Installation implements Disposable {
  readonly directory = fs.mkdtempSync(join(tmpdir(), 'backtab-installed-'));
  readonly runtime = join(this.directory, 'node_modules/backtab');
  readonly #digest: string;
  readonly #path = process.env['PATH'];

  /** @param tarballs - that of `backtab`, and any others */
  constructor(tarballs: readonly string[]) {
    process.on('exit', this.#remove);
    // Some upstream suites run as the user nobody.
    fs.chmodSync(this.directory, 0o755);
    for (const file of tarballs) fs.copyFileSync(file, join(this.directory, basename(file)));
    // Each test of the SDK installs it. Here its presence would be an input of all tests.
    installPackages(
      this.directory,
      tarballs.filter((file) => !basename(file).startsWith('backtab-sdk-')),
    );
    this.#digest = digestOfPath(this.runtime);
    for (const build of BUILDS) {
      fs.rmSync(setAside(build), { recursive: true, force: true });
      fs.renameSync(join(root, build), setAside(build));
      fs.symlinkSync(join(this.runtime, build), join(root, build));
    }
    process.env['BACKTAB_INSTALLED'] = this.directory;
    // The installed command takes its Node.js from here.
    process.env['PATH'] = [dirname(process.execPath), this.#path].join(delimiter);
  }

  /** Whether no build has replaced the links or written through them. */
  isIntact(): boolean {
    return BUILDS.every(this.#isLinked) && digestOfPath(this.runtime) === this.#digest;
  }

  [Symbol.dispose](): void {
    process.off('exit', this.#remove);
    this.#remove();
  }

  readonly #isLinked = (build: string): boolean =>
    fs.lstatSync(join(root, build), { throwIfNoEntry: false })?.isSymbolicLink() === true &&
    fs.readlinkSync(join(root, build)) === join(this.runtime, build);

  readonly #remove = (): void => {
    for (const build of BUILDS.filter(this.#isLinked)) {
      fs.unlinkSync(join(root, build));
      fs.renameSync(setAside(build), join(root, build));
    }
    delete process.env['BACKTAB_INSTALLED'];
    process.env['PATH'] = this.#path;
    fs.rmSync(this.directory, { recursive: true });
  };
}
