/** Builds tests with the SDK and runs them on the shim, in workers that can be stopped. */
import { existsSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { drivers, root, run } from '../../support/sdk.ts';
import { runInWorker } from '../common/workers.ts';
import { compilerArguments, compiling, outputOf, TIMEOUT_MS } from './suite.ts';

function newest(...patterns: string[]): number {
  const files = globSync(patterns, { cwd: root });
  return Math.max(...files.map((file) => statSync(join(root, file)).mtimeMs));
}

const headersTime = newest('.toolchain/stamps/sysroot', '.toolchain/runtime/include/**/*.h');
const toolchainTime = newest('.toolchain/runtime/*.{a,o}', '.toolchain/bin/*');
const shimTime = newest('shim/src/**/*.ts');

function isNewer(path: string, time: number): boolean {
  return existsSync(path) && statSync(path).mtimeMs > time;
}

/** Returns the compiler's or the linker's complaint, or null. */
async function build(test: string, object: string, program: string): Promise<string | null> {
  if (!isNewer(object, headersTime)) {
    const compiled = await run(drivers.cc, [...compilerArguments(test), '-c', '-o', object]);
    if (compiled.status !== 0) return `does not compile\n${compiled.stderr.slice(0, 400)}`;
  }
  // Encoding a component takes longer than all the rest. Only threads and processes need one.
  const needsComponent = /pthread_|fork|timer_create|[al]io_|mq_notify/;
  const form = needsComponent.test(readFileSync(object, 'latin1')) ? [] : ['--no-component'];
  const linked = await run(drivers.cc, [...form, object, '-o', program]);
  return linked.status === 0 ? null : `does not link\n${linked.stderr.slice(0, 400)}`;
}

/** The exit statuses of the suite's programs. */
const results = ['PASS', 'FAIL', 'UNRESOLVED', undefined, 'UNSUPPORTED', 'UNTESTED'];

async function failureOf(program: string): Promise<string | null> {
  const { end, output } = await runInWorker(program, TIMEOUT_MS);
  if (end === 0) return null;
  const reason = typeof end === 'number' ? (results[end] ?? `status ${end}`) : end;
  return `${reason}\n${output.slice(-400)}`;
}

/** Returns why a test fails, or null. A pass is kept until the toolchain or the shim changes. */
export async function failureInShim(test: string): Promise<string | null> {
  const output = outputOf(test);
  if (isNewer(`${output}.passed`, Math.max(toolchainTime, shimTime))) return null;
  const program = `${output}.wasm`;
  const complaint = isNewer(program, toolchainTime)
    ? null
    : await compiling(() => build(test, `${output}.o`, program));
  const failure = complaint ?? (await failureOf(program));
  if (failure === null) writeFileSync(`${output}.passed`, '');
  return failure;
}
