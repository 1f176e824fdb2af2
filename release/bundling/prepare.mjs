// @ts-check
/**
 * Builds what the npm package holds: npm runs this when it installs the repository's URL and before it
 * packs. It takes any Node that the package itself takes, also one that cannot run TypeScript.
 *
 * After `npm install` in a checkout there is nothing to do: there `make` builds.
 */
import { execSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { pathToFileURL } from 'node:url';

// npm says where the package comes from only when it makes one.
const { npm_command: command = '', npm_package_resolved: resolved } = process.env;
const isMere = ['ci', 'install'].includes(command) && resolved === undefined;
// npm 10 runs this before it packs even when it is told to run no scripts.
const isUnwanted = command === 'pack' && process.env['npm_config_ignore_scripts'] === 'true';

if (!isMere && !isUnwanted) {
  // The package of the runtime alone runs this from its own directory.
  process.chdir(join(import.meta.dirname, '../..'));
  // A fresh clone has no packages, and one that has shown the demo only some.
  if (!existsSync('node_modules/typescript')) {
    const options = ['--no-save', '--no-dry-run', '--include=dev', '--ignore-scripts'];
    // Whatever the npm that runs this was told: here, and not among the global packages.
    options.push('--no-global', '--location=project');
    // Standard output is for the name of the package's file.
    // A shell runs it, since on Windows `npm` is a batch file.
    execSync(['npm', 'install', ...options].join(' '), { stdio: ['ignore', 2, 2] });
  }
  // Not there after `npm ci --omit=dev`, which must not fail.
  const { build } = await import('esbuild');
  for (const script of ['shim/generate/main.ts', 'release/bundling/build-package.ts']) {
    const outfile = resolve('build/prepare', script.replace(/\.ts$/, '.mjs'));
    mkdirSync(dirname(outfile), { recursive: true });
    await build({
      entryPoints: [script],
      outfile,
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
      target: 'node20',
      define: { 'import.meta.dirname': JSON.stringify(resolve(dirname(script))) },
      logLevel: 'warning',
    });
    await import(pathToFileURL(join(outfile)).href);
  }
}
