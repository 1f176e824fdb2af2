/** `make first`: builds and installs the packages of the README's example first.mjs, and runs it. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { root } from '../builder/checkout.ts';
import { ToolError } from '../builder/errors.ts';
import { wallSecondsOf } from '../builder/ports/estimates.ts';
import { buildLimit } from '../builder/ports/jobs.ts';
import { runTasks } from '../builder/ports/schedule.ts';
import { say } from '../builder/toolchain/steps.ts';
import { installPackages, packPackages, planPackages } from './packages.ts';

const packages = ['backtab', 'postgres-18'];

async function buildPorts(): Promise<void> {
  const tasks = await planPackages(packages);
  const cpuSeconds = tasks.reduce((sum, { seconds = 0 }) => sum + seconds, 0);
  const endMs = performance.now() + wallSecondsOf(cpuSeconds) * 1000;
  const report = (): void => {
    const minutes = Math.ceil((endMs - performance.now()) / 60_000);
    say(minutes > 0 ? `about ${minutes} min left` : 'still building, slower than estimated');
  };
  if (cpuSeconds > 0) report();
  const timer = setInterval(report, 60_000);
  await runTasks(tasks, buildLimit()).finally(() => clearInterval(timer));
}

try {
  const example = /^```js first\.mjs\r?\n([^]*?)^```/m.exec(
    readFileSync(join(root, 'README.md'), 'utf8'),
  )?.[1];
  if (example === undefined) throw new ToolError('README.md has no block first.mjs; restore it');
  await buildPorts();
  const [dist, project] = [join(root, 'build/dist'), join(root, 'build/first')];
  mkdirSync(dist, { recursive: true });
  say(`packing into ${relative('.', dist)}, and installing in ${relative('.', project)}`);
  installPackages(project, await packPackages(packages, dist));
  const script = relative('.', join(project, 'first.mjs'));
  writeFileSync(script, example);
  say(`running node_modules/.bin/node ${script}`);
  process.exitCode = spawnSync(process.execPath, [script], { stdio: 'inherit' }).status ?? 1;
} catch (error) {
  if (!(error instanceof ToolError)) throw error;
  say(error.message);
  process.exitCode = 1;
}
