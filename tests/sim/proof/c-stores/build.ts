/** Builds programs with their libraries' sources, for the simulator or for Linux. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { toolchain } from '../../../../builder/checkout.ts';
import { PortCache } from '../../../../builder/ports/cache.ts';
import { fetchInto } from '../../../../builder/toolchain/debian.ts';
import { root } from '../scenario.ts';

const mains = join(root, 'tests/linux/libraries');

type Target = 'wasm' | 'native';

/** Each fetches its sources into a directory, and resolves to the command that compiles them there. */
const commands = {
  async cowsql(cwd: string, target: Target): Promise<string[]> {
    await fetchInto({ name: 'raft', release: 'trixie' }, cwd);
    const header = join(cwd, 'include/raft.h');
    writeFileSync(header, readFileSync(`${header}.in`, 'utf8').replace('@enable_v0@', 'yes'));
    const cache = new PortCache(root, toolchain);
    const libuv = target === 'wasm' && (await cache.library(cache.recipes.get('libuv')));
    return [
      ...['cc', '-std=gnu2x', '-D_GNU_SOURCE', '-DV0_ENABLED', '-DHAVE_LINUX_AIO_ABI_H'],
      ...[...globSync('src/*.c', { cwd }).sort(), join(mains, 'cowsql-counter.c'), '-luv'],
      ...(libuv ? [`-I${libuv}/include`, `-L${libuv}/lib`] : []),
    ];
  },
  async leveldb(cwd: string): Promise<string[]> {
    await fetchInto({ name: 'leveldb', release: 'bookworm' }, cwd);
    const unused = /test|windows|leveldbutil|\/c\.cc|dumpfile|repair/;
    const sources = globSync('{db,table,util}/*.cc', { cwd }).filter((path) => !unused.test(path));
    return [
      ...['c++', '-I.', '-DNDEBUG', '-DLEVELDB_PLATFORM_POSIX', '-DHAVE_FDATASYNC'],
      // One translation unit compiles several times faster.
      ...sources.sort().flatMap((path) => ['-include', path]),
      join(mains, 'leveldb-writes.cc'),
    ];
  },
};

const built = new Set<string>();

/** Resolves to the program's path. The main thread has built it before the workers ask. */
export async function programOf(name: keyof typeof commands, target: Target): Promise<string> {
  const cwd = join(root, 'build/sim-proof', name);
  const program = `${cwd}.${target}`;
  if (!isMainThread || built.has(program)) return program;
  const command = [...(await commands[name](cwd, target)), '-w', '-Iinclude', '-o', program];
  execFileSync(target === 'wasm' ? join(root, 'backtab') : 'env', command, { cwd });
  built.add(program);
  return program;
}
