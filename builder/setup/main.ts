/** Set-up of a checkout: `main.ts TOOLCHAIN [COMPONENT…]`, which sdk/setup.sh runs. */
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { sanitizers, toolchainFromSource } from '../toolchain/from-source.ts';
import { commonComponents, setUp, wantedComponents } from '../toolchain/setup.ts';
import { say } from '../toolchain/steps.ts';
import { developmentComponents } from './components.ts';
import { npmPackages } from './npm.ts';

const root = join(import.meta.dirname, '../..');
const [toolchain = '', ...words] = process.argv.slice(2);
const wanted = wantedComponents(words);
const npm = npmPackages(words.includes('npm'));
// The driver's link steps use npm packages.
if (wanted.includes('toolchain')) wanted.push('npm', 'cmake');
const defersSanitizers = words.includes('demo') && !words.includes('toolchain');
const compiler = toolchainFromSource(join(root, 'sdk/link'), { npm, defersSanitizers });
const common = commonComponents(npm, compiler);
try {
  await setUp(root, toolchain, { ...common, sanitizers, ...developmentComponents }, wanted);
} catch (error) {
  if (!(error instanceof ToolError || (error instanceof Error && 'syscall' in error))) throw error;
  say(error.message);
  process.exitCode ??= 1;
}
