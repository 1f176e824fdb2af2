/** Installs PGlite below build/, and runs pglite-worker.ts in both browsers. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import type { BrowserName } from '../../cli/src/browsers.ts';
import { askWorker, inBrowsers } from '../support/in-browsers.ts';
import { output } from '../support/report.ts';
import type { PgliteRequest } from './pglite-worker.ts';

/** Returns the transactions per second of each run. */
export async function measurePglite(
  request: PgliteRequest,
): Promise<Record<BrowserName, number[]>> {
  const directory = join(output, 'processes/pglite');
  mkdirSync(directory, { recursive: true });
  copyFileSync(join(import.meta.dirname, 'package.json'), join(directory, 'package.json'));
  execFileSync('npm', ['install', '--silent', '--no-package-lock'], { cwd: directory });

  const worker = await build({
    entryPoints: [join(import.meta.dirname, 'pglite-worker.ts')],
    format: 'esm',
    write: false,
  });
  const files = new Map<string, string | Uint8Array>([
    ['worker.js', worker.outputFiles[0]?.text ?? ''],
  ]);
  const dist = join(directory, 'node_modules/@electric-sql/pglite/dist');
  for (const file of globSync('**/*.{js,wasm,data}', { cwd: dist })) {
    files.set(`pglite/${file}`, readFileSync(join(dist, file)));
  }
  return inBrowsers(files, (page) => askWorker<number[]>(page, 'worker.js', request));
}
