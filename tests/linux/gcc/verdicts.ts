/** Builds and runs a test at each level: on the shim, and natively only where it fails there. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mallocTuning } from '../../../builder/malloc-tuning.ts';
import { drivers, root, run } from '../../support/sdk.ts';
import { asNobody, isRoot, runCopy } from '../common/unprivileged.ts';
import { runInWorker, type Ending } from '../common/workers.ts';
import type { Test } from './suite.ts';

export const levels = ['-O0', '-O2', '-O3 -flto'];

/** What became of a test at one level. */
export interface Verdict {
  readonly kind: 'passes' | 'fails' | 'fails natively too';
  /** How it fails on the shim, or null. */
  readonly failure: string | null;
}

interface Target {
  readonly cc: string;
  readonly cxx: string;
  readonly options: readonly string[];
  run(program: string, timeoutMs: number): Promise<Ending>;
}

const clang = join(root, '.toolchain/llvm/bin/clang');

const native: Target = {
  cc: clang,
  cxx: `${clang}++`,
  options: ['-fuse-ld=lld'],
  run: (program, timeoutMs) => runCopy(program, isRoot ? asNobody : [], timeoutMs),
};

const shim = (): Target => ({ ...drivers, options: [], run: runInWorker });

/** Returns why a test fails, or null. */
async function failureOn(target: Target, test: Test, level: string): Promise<string | null> {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-gcc-'));
  try {
    const program = join(directory, 'test');
    const built = await run(
      test.isCpp ? target.cxx : target.cc,
      [...level.split(' '), ...target.options, ...test.args, '-o', program],
      { env: mallocTuning },
    );
    if (built.status !== 0) return `does not build\n${built.stderr.slice(0, 600)}`;
    const { end, output } = await target.run(program, test.timeoutMs);
    if (end === 0 && test.output.test(output)) return null;
    return `${typeof end === 'number' ? `status ${end}` : end}\n${output.slice(-400)}`;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** The verdict of a test at one of the {@link levels}. */
export async function verdictOf(test: Test, level: string): Promise<Verdict> {
  const failure = await failureOn(shim(), test, level);
  if (failure === null) return { kind: 'passes', failure };
  const passesNatively = (await failureOn(native, test, level)) === null;
  return { kind: passesNatively ? 'fails' : 'fails natively too', failure };
}
