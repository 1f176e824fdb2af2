/** Set-up of a checkout: `main.ts TOOLCHAIN [COMPONENT…]`, which sdk/setup.sh runs. */
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { sanitizers, toolchainFromSource } from '../toolchain/from-source.ts';
import { commonComponents, setUp, wantedComponents } from '../toolchain/setup.ts';
import { say, type Steps } from '../toolchain/steps.ts';
import { developmentComponents } from './components.ts';
import { npmPackages } from './npm.ts';

const root = join(import.meta.dirname, '../..');
const [toolchain = '', ...words] = process.argv.slice(2);
const wanted = wantedComponents(words);
const npm = npmPackages(words.includes('npm'));
// The driver's link steps use npm packages.
if (wanted.includes('toolchain')) wanted.push('npm', 'cmake');
const defersSanitizers = words.includes('demo') && !words.includes('toolchain');
// The Makefile would otherwise begin with set-up, and wait for this one.
const buildTool = (steps: Steps): Promise<void> =>
  steps.run('the tool could not be built', ['make', '--old-file=setup', 'typescript'], {
    cwd: root,
  });
const compiler = toolchainFromSource(join(root, 'sdk/link'), { npm, defersSanitizers, buildTool });
const common = commonComponents(npm, compiler);
try {
  await setUp(root, toolchain, { ...common, sanitizers, ...developmentComponents }, wanted);
} catch (error) {
  if (!(error instanceof ToolError || (error instanceof Error && 'syscall' in error))) throw error;
  say(error.message);
  process.exitCode ??= 1;
}
