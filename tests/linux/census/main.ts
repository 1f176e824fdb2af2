/**
 * `make census`: builds the packages of README.md natively and with backtab, and runs their own tests.
 * Each must pass with backtab, unless README.md has a row with the cause.
 *
 * Arguments select packages.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { root } from '../../../builder/checkout.ts';
import { digest } from '../../../builder/digest.ts';
import { openStore } from '../../../builder/store.ts';
import { requireNamespaces } from '../../support/requirements.ts';
import { runOk } from '../../support/sdk.ts';
import { complain } from '../common/exceptions.ts';
import { limiter } from '../common/limiter.ts';
import { addPorts, attempt, commands, logOf, paths, sourceOf, type Way } from './attempt.ts';
import { failing, packages, ports, table } from './list.ts';
import type { Outcome } from './outcome.ts';

const describe = (way: Way, name: string, { stage }: Outcome): string =>
  `${stage === 'no tests' ? 'runs no test' : `fails to ${stage}`}; see ${relative(root, logOf(way, name))}`;

class FailsNatively extends Error {}

/** Returns how many tests pass natively. The store remembers that, as backtab has no part in it. */
async function countNatively(name: string): Promise<number> {
  const { stdout: compiler } = await runOk('g++', ['--version'], { env: { PATH: paths.native } });
  const key = digest((await sourceOf(name)).sha256, readFileSync(commands, 'utf8'), compiler);
  const entry = await openStore().entry('census', key, async (draft) => {
    const outcome = await attempt('native', name);
    if (outcome.stage !== 'passed') throw new FailsNatively(describe('native', name, outcome));
    writeFileSync(join(draft, 'tests'), String(outcome.tests));
  });
  return Number(readFileSync(join(entry, 'tests'), 'utf8'));
}

/** Resolves to whether the package passes with backtab, or to undefined if it does not count. */
async function check(name: string): Promise<boolean | undefined> {
  let nativeTests;
  try {
    nativeTests = await countNatively(name);
  } catch (error) {
    if (!(error instanceof FailsNatively)) throw error;
    complain(`${name} does not count, because natively it ${error.message}`);
    return undefined;
  }
  const outcome = await attempt('backtab', name);
  const passes = outcome.stage === 'passed';
  const result = passes
    ? `passes ${outcome.tests} tests, and natively ${nativeTests}`
    : describe('backtab', name, outcome);
  if (passes !== failing.has(name)) console.log(`${name} ${result}`);
  else complain(`${name} ${result}${passes ? `; correct ${table}` : ''}`);
  return passes;
}

const named = process.argv.slice(2);
const unknown = [...named, ...failing].find((name) => !packages.has(name));
if (unknown !== undefined) {
  console.error(`${unknown} is not in the list of ${table}; check the name.`);
  process.exit(2);
}
requireNamespaces(['--net'], 'ip link set lo up');
await addPorts(ports);

const chosen = [...packages].filter(([name]) => named.length === 0 || named.includes(name));
const limit = limiter(availableParallelism());
const results = await Promise.all(chosen.map(([name]) => limit(() => check(name))));
for (const language of new Set(packages.values())) {
  const counted = results.filter(
    (passes, index) => passes !== undefined && chosen[index]?.[1] === language,
  );
  console.log(`${language}: ${counted.filter(Boolean).length} of ${counted.length} pass`);
}
