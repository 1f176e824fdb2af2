/** Builds and installs what the suites measure. A page finds each result by its path from the root. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { transpileBytes } from '@bytecodealliance/jco-transpile';
import { bundle } from '../../release/bundling/bundle.ts';
import { root } from '../../tests/support/tool.ts';
import { output } from './report.ts';

/** The path by which a page gets a file of the checkout. */
export function served(file: string): string {
  return `/${relative(root, file)}`;
}

/** Runs the project's `make`: `make('gallery', 'PROGRAM=redis')`. */
export function make(...args: readonly string[]): void {
  // The variables of `make bench SUITE=…` are not meant for it.
  const env = { ...process.env, MAKEFLAGS: '' };
  execFileSync('make', ['--no-print-directory', ...args], { cwd: root, env, stdio: 'inherit' });
}

/** Builds targets of CMake in build/native or build/wasm. */
export function buildTargets(directory: 'native' | 'wasm', ...targets: readonly string[]): void {
  make(directory, `targets=--target ${targets.join(' ')}`);
}

/**
 * Compiles a C++ file of bench/ into build/bench, and returns the program's path.
 *
 * @param checkout - the one whose `backtab c++` compiles it; none for Linux
 */
export function compile(
  source: string,
  result: string,
  checkout?: string,
  flags: readonly string[] = [],
): string {
  const program = join(output, result);
  mkdirSync(dirname(program), { recursive: true });
  const args = ['-std=c++23', '-O2', '-Wall', '-Wextra', '-Werror', ...flags];
  args.push(join(root, 'bench', source), '-o', program);
  if (checkout === undefined) execFileSync('c++', args);
  else execFileSync(join(checkout, 'backtab'), ['c++', ...args]);
  return program;
}

/** Compiles NAME.cc for Linux and for tabs. */
export function compileBoth(name: string): { native: string; wasm: string } {
  return { native: compile(`${name}.cc`, name), wasm: compile(`${name}.cc`, `${name}.wasm`, root) };
}

/** Bundles NAME.ts of bench/ for a worker, with the packages that {@link installPeers} has put beside it. */
export async function bundleWorker(name: string): Promise<string> {
  const outfile = join(output, `${name}.js`);
  await bundle({
    entryPoints: [join(root, 'bench', `${name}.ts`)],
    outfile,
    nodePaths: [join(dirname(outfile), 'node_modules')],
  });
  return served(outfile);
}

/** Has jco turn a program into JavaScript, as `jco/program.js` in a folder of build/bench. */
export async function transpile(
  program: string,
  folder: string,
  options: Parameters<typeof transpileBytes>[1] = {},
): Promise<void> {
  const { files } = await transpileBytes(readFileSync(program), {
    name: 'program',
    instantiation: 'async',
    nodejsCompat: false,
    bindgenEnableWasmExnref: true,
    ...options,
  });
  for (const [name, contents] of Object.entries(files)) {
    const path = join(output, folder, 'jco', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
  }
}

/** Installs the package.json of a folder of bench/ in the same folder of build/bench. */
export function installPeers(folder: string): void {
  const cwd = join(output, folder);
  mkdirSync(cwd, { recursive: true });
  copyFileSync(join(root, 'bench', folder, 'package.json'), join(cwd, 'package.json'));
  execFileSync('npm', ['install', '--silent', '--no-package-lock'], { cwd });
}

/** Does something in a new directory below `parent`, which is removed afterwards. */
export function inScratch<T>(parent: string, work: (directory: string) => T): T {
  const directory = mkdtempSync(join(parent, 'backtab-bench-'));
  try {
    return work(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Runs a program on Linux, on a file system in memory: the strictest baseline there is. */
export function runInMemory(program: string, args: readonly string[]): string {
  return inScratch('/dev/shm', (cwd) => execFileSync(program, args, { cwd, encoding: 'utf8' }));
}
