/** Finds the programs of the Open POSIX Test Suite, and what is common to both ways to build them. */
import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { root, runOk } from '../../support/sdk.ts';
import { limiter } from '../common/limiter.ts';

const source = join(root, 'build/sources/posixtestsuite');
const interfaces = join(source, 'conformance/interfaces');

/** The longest that a test may run. Some sleep for more than a minute. */
export const TIMEOUT_MS = 150_000;

/** Fetches the suite; returns the names of its tests, such as `mmap/1-2`. */
export async function findTests(): Promise<string[]> {
  await runOk(join(root, 'sdk/fetch-debian-source.sh'), ['posixtestsuite', source]);
  return globSync('*/[0-9]*-*.c', { cwd: interfaces })
    .map((path) => path.replace(/\.c$/, ''))
    .sort();
}

/** The arguments that compile a test. It is C99 from a time when compilers only warned. */
export function compilerArguments(test: string): string[] {
  return [
    ...['-std=gnu99', '-O0', '-w', '-D_XOPEN_SOURCE=600', '-D_DEFAULT_SOURCE'],
    ...['implicit-function-declaration', 'implicit-int', 'int-conversion']
      .concat('incompatible-pointer-types')
      .map((warning) => `-Wno-error=${warning}`),
    `-I${join(source, 'include')}`,
    `-I${join(interfaces, dirname(test))}`,
    join(interfaces, `${test}.c`),
  ];
}

/** Where the files that are made from a test are kept, without a suffix. */
export function outputOf(test: string): string {
  return join(root, 'build/posix', test);
}

/** Limits compilers and linkers to the number of cores. */
export const compiling = limiter(availableParallelism());
