/** Runs `backtab go` with Debian's Go, or with the oldest supported one if BACKTAB_TEST_GO is `oldest`. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { root, toolchain } from '../../../builder/checkout.ts';
import { backtabCommand } from '../../../release/installed.ts';
import { temporaryDirectory } from '../../support/sdk.ts';
import { useCompiler } from '../../support/languages.ts';

/** A string is split at its spaces. */
type Words = string | readonly string[];

const component = process.env['BACKTAB_TEST_GO'] === 'oldest' ? 'go-oldest' : 'go';

/** The variables for Debian's libraries. */
export const debian = {
  GO111MODULE: 'off',
  GOPATH: join(toolchain, 'go-libraries/usr/share/gocode'),
};

/** A folder in which the go command runs. It downloads nothing. */
export class GoProject {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;

  constructor(folder: string, env: NodeJS.ProcessEnv = {}) {
    useCompiler(component);
    this.folder = resolve(root, folder);
    const offline = { GOPROXY: 'off', GOSUMDB: 'off', GOTOOLCHAIN: 'local' };
    this.env = { ...process.env, BACKTAB_TOOLCHAIN: toolchain, ...offline, ...env };
  }

  /** Adds files, by their paths from the folder. */
  write(files: Record<string, string>): this {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, name)), { recursive: true });
      writeFileSync(join(this.folder, name), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
    }
    return this;
  }

  /** Lets the go command download the folder `../MODULE@VERSION`. */
  serve(module: string, version: string): void {
    const [cwd, served] = [join(this.folder, '..'), `proxy/${module}/@v/${version}`];
    this.write({
      [`../${served}.mod`]: `module ${module}\ngo 1.21`,
      [`../${served}.info`]: JSON.stringify({ Version: version }),
    });
    const zip = ['-E', 'tar', 'cf', `${served}.zip`, '--format=zip', `${module}@${version}`];
    execFileSync('cmake', zip, { cwd });
    this.env['GOPROXY'] = pathToFileURL(join(cwd, 'proxy')).href;
  }

  /** @returns its standard output, followed by its standard error */
  go(words: Words, status = 0): string {
    return this.#run([backtabCommand, 'go'], words, status);
  }

  /** The same for this machine. */
  nativeGo(words: Words, status = 0): string {
    return this.#run(['go'], words, status);
  }

  /** Builds a package or a file. @returns the program's path */
  build(target = '.', ...flags: string[]): string {
    const name =
      basename(resolve(this.folder, target), '.go') + flags.join('').replace(/\W+/g, '-');
    const file = join(root, 'build', component, basename(this.folder), `${name}.wasm`);
    this.go(['build', '-buildvcs=false', '-o', file, ...flags, target]);
    return file;
  }

  #run([command = '', ...first]: string[], words: Words, expected: number): string {
    const args = [...first, ...(typeof words === 'string' ? words.split(' ') : words)];
    const options = { cwd: this.folder, env: this.env, maxBuffer: Infinity };
    const { status, stdout, stderr } = spawnSync(command, args, options);
    const output = `${String(stdout)}${String(stderr)}`;
    assert.equal(status, expected, `${args.join(' ')} ended with ${status}:\n${output}`);
    return output;
  }
}

/** A module `example` for one test, with a space in its path. Its GOPATH is `../go`. */
export function scratchModule(context: TestContext, files: Record<string, string>): GoProject {
  const home = join(temporaryDirectory(context), 'my home');
  const project = new GoProject(join(home, 'example'), { GOPATH: join(home, 'go') });
  return project.write({ 'go.mod': 'module example\ngo 1.26\n', ...files });
}
