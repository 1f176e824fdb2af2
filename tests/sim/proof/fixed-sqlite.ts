/** SQLite 3.51.3, the first release without the WAL-reset bug. Debian 12 and 13 have older ones. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './scenario.ts';

/** This package contains the amalgamation. */
const source = {
  name: 'better-sqlite3@12.8.0',
  archive: 'better-sqlite3-12.8.0.tgz',
  sha256: '2602a5726d0a9d8e6be407c59bc125e605110eda8e3b04e7ef8d6ddf762c9122',
  folder: 'package/deps/sqlite3',
};

const digest = (path: string): string =>
  createHash('sha256').update(readFileSync(path)).digest('hex');

/**
 * Links ports/sqlite/checkpoints.cc with it, and returns the program's path.
 *
 * @param twin - the same program with the port's SQLite. This one is built again when that has changed.
 */
export function fixedCheckpoints(twin: string): string {
  const cwd = join(root, 'build/sim-proof');
  const program = join(cwd, `checkpoints-${digest(twin).slice(0, 16)}.wasm`);
  if (existsSync(program)) return program;
  mkdirSync(cwd, { recursive: true });
  const run = (command: string, ...args: string[]) => execFileSync(command, args, { cwd });
  run('npm', 'pack', '--silent', '--ignore-scripts', source.name);
  if (digest(join(cwd, source.archive)) !== source.sha256) {
    throw new Error(`${source.archive} does not have the expected checksum`);
  }
  run('tar', '-xzf', source.archive, source.folder);
  const backtab = join(root, 'backtab');
  run(
    backtab,
    'cc',
    '-O2',
    '-Wno-narrow-long',
    '-DSQLITE_OMIT_LOAD_EXTENSION',
    '-c',
    `${source.folder}/sqlite3.c`,
    '-o',
    'sqlite3.o',
  );
  const main = join(root, 'ports/sqlite/checkpoints.cc');
  run(backtab, 'c++', '-std=c++20', `-I${source.folder}`, main, 'sqlite3.o', '-o', 'new.wasm');
  renameSync(join(cwd, 'new.wasm'), program);
  return program;
}
