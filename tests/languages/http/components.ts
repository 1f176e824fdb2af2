/** Builds wasi:http components with Rust and with `jco componentize`, below build/http. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { withLock } from '../../../builder/toolchain/lock.ts';
import { root } from '../../support/tool.ts';
import { useCompiler } from '../../support/languages.ts';

const directory = join(root, 'build/http');

/** The release of WASI whose `incoming-handler` jco's JavaScript engine exports. */
const ENGINE_WASI = '0.2.10';

/** Installs a current jco, and returns its command. The project's own cannot read a directory of WIT. */
export async function jco(): Promise<string> {
  const manifest = readFileSync(join(import.meta.dirname, 'package.json'), 'utf8');
  const stamp = join(directory, 'node_modules/.installed');
  mkdirSync(directory, { recursive: true });
  // Concurrent test files share this installation, so npm must not change it while one of them uses it.
  await withLock(join(directory, 'install.pid'), () => {
    if (existsSync(stamp) && readFileSync(stamp, 'utf8') === manifest) return;
    writeFileSync(join(directory, 'package.json'), manifest);
    execFileSync('npm', ['install', '--loglevel=error', '--no-package-lock'], { cwd: directory });
    writeFileSync(stamp, manifest);
  });
  return join(directory, 'node_modules/.bin/jco');
}

/** Installs the load generator, if it is missing. */
export function installWrk(): void {
  if (spawnSync('wrk', ['--version']).error === undefined) return;
  execFileSync('sdk/setup.sh', ['servers'], { cwd: root, stdio: 'inherit' });
}

/** Makes a file from a source, unless it is newer than that. */
function built(source: string, name: string, build: (output: string) => void): string {
  const output = join(directory, `${name}.wasm`);
  mkdirSync(directory, { recursive: true });
  if (!existsSync(output) || statSync(output).mtimeMs < statSync(source).mtimeMs) build(output);
  return output;
}

/** The path of the component of `programs/handler.rs`. */
export function rustHandler(): string {
  const source = join(import.meta.dirname, 'programs/handler.rs');
  return built(source, 'rust', (output) => {
    useCompiler('rust');
    const options =
      '--edition=2021 -O -Cstrip=debuginfo --crate-type=cdylib --target=wasm32-wasip2';
    execFileSync('rustc', [...options.split(' '), source, '-o', output], {
      env: { ...process.env, RUSTC_BOOTSTRAP: '1' },
    });
  });
}

/**
 * The path of the component of a JavaScript module.
 *
 * @param source - its path from the root of the checkout
 * @param exported - the interface that it exports, without version
 */
export async function componentize(
  source: string,
  exported = 'wasi:http/incoming-handler',
): Promise<string> {
  const command = await jco();
  const name = basename(source.replaceAll('/', '-'), '.js');
  return built(join(root, source), name, (output) => {
    const wit = join(directory, name);
    const wasi = join(directory, 'node_modules/@bytecodealliance/jco/lib/wit/builtin/0.2.12');
    mkdirSync(join(wit, 'deps'), { recursive: true });
    for (const part of readdirSync(wasi)) {
      const text = readFileSync(join(wasi, part, 'package.wit'), 'utf8');
      writeFileSync(join(wit, `deps/${part}.wit`), text.replaceAll('@0.2.12', `@${ENGINE_WASI}`));
    }
    const world = `package test:program; world program { export ${exported}@${ENGINE_WASI}; }`;
    writeFileSync(join(wit, 'world.wit'), world);
    execFileSync(command, ['componentize', join(root, source), '--wit', wit, '--out', output]);
  });
}
