/**
 * Builds the TypeScript: what the npm package holds, the pages of the demo below build/pages, and what
 * tests load into pages. Takes a few seconds.
 */
import { build } from 'esbuild';
import '../site/pages.mjs';
import { browser } from './build-package.ts';

await build({
  ...browser,
  entryPoints: ['tests/e2e/support/recording-worker.ts', 'tests/e2e/support/disk-in-page.ts'],
  outdir: 'build/tests',
});
