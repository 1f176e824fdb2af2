/**
 * Builds what the npm package holds: its modules and their types below shim/dist, and the command-line tool
 * below build/cli.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import type { Plugin } from 'esbuild';
import manifest from '../../package.json' with { type: 'json' };
import { bundle, forTool } from './bundle.ts';
import './cli.mjs';
import { withoutDocComments } from './doc-comments.ts';
import { externalLibrary } from './external-library.mjs';
import { nodeModule, nodeScript, writeDevelopmentEntry, writeRequireEntry } from './node-bundle.ts';
import { writeNotices } from './notices.mjs';
import { buildPrompt } from './prompt.ts';
import { pruneTypes } from './prune-types.ts';
import { buildServiceWorker } from './service-worker.mjs';
import { buildWorker } from './worker.mjs';

/** Leaves a module to a file of its own, which a page loads at its first use. */
const separate = (filter: RegExp, path: string): Plugin => ({
  name: 'separate',
  setup: (bundler) =>
    bundler.onResolve({ filter }, ({ kind }) =>
      kind === 'dynamic-import' ? { path, external: true } : undefined,
    ),
});

const separateFetch = (path: string): Plugin => separate(/\/http\/fetch\.ts$/, path);
/** Not the worker's layer of the same name. */
const separateInterfaces = (path: string): Plugin =>
  separate(/^\.\.\/interfaces\/index\.ts$/, path);

const FETCH = 'shim/src/net/http/fetch.ts';
const SHARING = 'shim/src/sharing/index.ts';
const INTERFACES = 'shim/src/interfaces/index.ts';
const SERVER = 'shim/src/server/index.ts';

const runtime = await bundle({
  sourcemap: true,
  entryPoints: {
    index: 'shim/src/index.ts',
    adapt: 'shim/src/wasi/adapt.ts',
    nats: 'shim/src/net/carrier/nats/index.ts',
    fetch: FETCH,
    sharing: SHARING,
    interfaces: INTERFACES,
    sim: 'shim/src/sim/index.ts',
  },
  outdir: 'shim/dist',
  plugins: [
    separateFetch('./fetch.js'),
    separate(/\/sharing\/index\.ts$/, './sharing.js'),
    separateInterfaces('./interfaces.js'),
  ],
  external: ['node:*'],
});
// They import the runtime by name, so a page has one copy of it.
const layers = await bundle({
  sourcemap: true,
  entryPoints: { stack: 'shim/src/stack/index.ts', server: SERVER },
  outdir: 'shim/dist',
  plugins: [externalLibrary({ 'index.ts': 'backtab' })],
});
// A page without a bundler downloads them as they are, before its first program.
for (const path of ['index', 'server', 'stack'].map((name) => `shim/dist/${name}.js`))
  writeFileSync(path, withoutDocComments(readFileSync(path, 'utf8')));
const forNode = { sourcemap: true, outdir: 'shim/dist' };
// An old Node.js gets as far as the message about its version.
const forRunners = { outdir: 'shim/dist', target: forTool.target };
const RUNNERS = 'shim/src/test-runners';
const runnerFiles = (...names: string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name.replace(/.*\//, ''), `${RUNNERS}/${name}.ts`]));
const nodeRuntime = await Promise.all([
  ...[nodeModule, nodeScript].map((format) =>
    bundle({
      ...forNode,
      ...format,
      entryPoints: { node: 'shim/src/nodejs/index.ts' },
      plugins: [
        separateFetch('./node-fetch.cjs'),
        separate(/\/sharing\/index\.ts$/, './node-sharing.cjs'),
        separateInterfaces('./node-interfaces.cjs'),
      ],
    }),
  ),
  ...[nodeModule, nodeScript].map((format) =>
    bundle({
      ...forNode,
      ...format,
      entryPoints: { 'server-node': SERVER },
      plugins: [
        externalLibrary({ 'index.ts': format === nodeScript ? './node.cjs' : './node.js' }),
      ],
    }),
  ),
  bundle({
    ...forRunners,
    ...nodeModule,
    entryPoints: runnerFiles('vitest-setup', 'strict-setup'),
    // Vitest leaves a package's JavaScript to Node.js, which would run it only once with `isolate: false`.
    outExtension: { '.js': '.mts' },
    external: ['node:*', 'vitest'],
  }),
  bundle({
    ...forRunners,
    ...nodeScript,
    entryPoints: runnerFiles('jest-setup', 'jest-hooks', 'strict-setup', 'lease-thread'),
    external: ['node:*', '@jest/globals'],
    // Jest calls a set-up file's function only if that is the whole of its exports.
    footer: { js: 'module.exports = module.exports.default ?? module.exports;' },
  }),
  bundle({
    ...forRunners,
    ...nodeModule,
    entryPoints: runnerFiles('guard/vitest-guard', 'migrate-process'),
    outExtension: { '.js': '.mjs' },
  }),
  bundle({
    ...forRunners,
    ...forTool,
    entryPoints: { 'test-pool': `${RUNNERS}/pool/main.ts` },
    outExtension: { '.js': '.mjs' },
  }),
  // They run outside a test's realm, and have to start quickly.
  bundle({
    ...forRunners,
    ...nodeScript,
    inject: [],
    entryPoints: {
      ...runnerFiles('test-child', 'guard/dead-end-thread'),
      'test-pool-watchdog': `${RUNNERS}/pool/watchdog.ts`,
    },
  }),
  ...[nodeModule, nodeScript].map((format) =>
    bundle({ ...forRunners, ...format, entryPoints: { 'test-node': `${RUNNERS}/index.ts` } }),
  ),
  // The platform makes esbuild list the exports, so that an ES module can import them.
  bundle({
    ...forNode,
    ...nodeScript,
    platform: 'node',
    entryPoints: { 'node-fetch': FETCH, 'node-sharing': SHARING, 'node-interfaces': INTERFACES },
  }),
]);
writeRequireEntry('shim/dist');
writeRequireEntry('shim/dist', 'server-');
// A pre-bundled layer would contain a second copy of the runtime.
for (const page of ['index.js', 'server.js', 'stack.js', 'prompt.js'])
  writeDevelopmentEntry('shim/dist', page);
const worker = await buildWorker('shim/dist', { sourcemap: true, forNode: true, isCompact: true });
// Sites' build scripts copy it by name.
writeFileSync(
  'shim/dist/wasi-p1.js',
  '// Nothing loads this file: WASI preview 1 is part of worker.js.\n',
);
const serviceWorker = await buildServiceWorker('shim/dist');
const prompt = await buildPrompt('shim/dist');
writeNotices(
  [runtime, layers, prompt, ...nodeRuntime, ...worker, serviceWorker],
  'shim/dist/LICENSES.txt',
);

const tsc = ['node_modules/typescript/bin/tsc', '-p', 'shim'];
const { status } = spawnSync(process.execPath, tsc, { stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);
pruneTypes(
  'shim/dist/types',
  Object.values(manifest.exports).flatMap((entry) =>
    typeof entry === 'string' ? [] : entry.types,
  ),
);
