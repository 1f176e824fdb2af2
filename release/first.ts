/** `make first`: builds and installs the packages of the README's first example, and runs it. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { root } from '../builder/checkout.ts';
import { ToolError } from '../builder/errors.ts';
import { installTools, ports } from '../builder/gallery.ts';
import { withDependencies, type Recipe } from '../builder/ports/recipe.ts';
import { say } from '../builder/toolchain/steps.ts';
import { installPackages, packPackage } from './packages.ts';

const SERVER = 'postgres-18';

/** The CPU time of the longer builds, as measured on an AMD EPYC (Zen 3). */
const cpuSeconds: Record<string, number> = {
  [SERVER]: 600,
  'openssl-small': 160,
  busybox: 150,
  'icu-collation': 60,
  libxml2: 55,
  make: 40,
};
const USUAL_CPU_SECONDS = 20;

/** Configure scripts and links use one core. */
const SERIAL_SHARE = 0.25;

function secondsOf({ name }: Recipe): number {
  const share = SERIAL_SHARE + (1 - SERIAL_SHARE) / availableParallelism();
  return (cpuSeconds[name] ?? USUAL_CPU_SECONDS) * share;
}

async function buildPorts(server: Recipe): Promise<void> {
  await installTools([server]);
  const missing: [Recipe, () => Promise<string>][] = [];
  for (const program of ports.recipes.withCompanions([server]).reverse()) {
    if (await ports.isBuilt(program, 'programs')) continue;
    for (const each of withDependencies(program.depends))
      if (!(await ports.isBuilt(each, 'libraries')))
        missing.push([each, () => ports.library(each)]);
    missing.push([program, () => ports.programs(program)]);
  }
  for (const [index, [recipe, build]] of missing.entries()) {
    const later = missing.slice(index + 1).reduce((sum, [each]) => sum + secondsOf(each), 0);
    const start = performance.now();
    const report = (): void => {
      const own = secondsOf(recipe) - (performance.now() - start) / 1000;
      const left =
        own < 0 ? 'slower than estimated' : `about ${Math.ceil((own + later) / 60)} min left`;
      say(`port ${index + 1} of ${missing.length}, ${left}`);
    };
    report();
    const timer = setInterval(report, 60_000);
    await build().finally(() => clearInterval(timer));
  }
}

try {
  const example = /^```js first\.mjs\r?\n([^]*?)^```/m.exec(
    readFileSync(join(root, 'README.md'), 'utf8'),
  )?.[1];
  if (example === undefined) throw new ToolError('README.md has no block first.mjs; restore it');
  await buildPorts(ports.recipes.get(SERVER));
  const [dist, project] = [join(root, 'build/dist'), join(root, 'build/first')];
  mkdirSync(dist, { recursive: true });
  say(`packing into ${relative('.', dist)}, and installing in ${relative('.', project)}`);
  installPackages(project, [await packPackage('backtab', dist), await packPackage(SERVER, dist)]);
  const script = relative('.', join(project, 'first.mjs'));
  writeFileSync(script, example);
  say(`running node_modules/.bin/node ${script}`);
  process.exitCode = spawnSync(process.execPath, [script], { stdio: 'inherit' }).status ?? 1;
} catch (error) {
  if (!(error instanceof ToolError)) throw error;
  say(error.message);
  process.exitCode = 1;
}
