/** How `backtab` and the servers' packages are bundled for Node.js, and its test runners. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BuildOptions } from 'esbuild';

/** Globals that no module of Node.js exports. Most load much code, so they are looked up at each use. */
const ofMainRealm = [
  ...['AbortController', 'AbortSignal', 'DOMException', 'crypto', 'structuredClone'],
  ...['fetch', 'Headers', 'Request', 'Response', 'WebSocket'],
];

/** The options for an ES module. */
export const nodeModule = {
  format: 'esm',
  external: ['node:*'],
  inject: [resolve(import.meta.dirname, '../../shim/src/nodejs/globals.ts')],
  define: Object.fromEntries(ofMainRealm.map((name) => [name, `mainRealm.${name}`])),
} satisfies BuildOptions;

/** The options for CommonJS, which is all that Jest loads without a flag. */
export const nodeScript = {
  ...nodeModule,
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  supported: { 'dynamic-import': false },
  define: { ...nodeModule.define, 'import.meta.url': '__fileUrl' },
  banner: {
    js: "'use strict';\nconst __fileUrl = require('node:url').pathToFileURL(__filename).href;",
  },
} satisfies BuildOptions;

/**
 * The export conditions that select among the build for pages, `node.js` and `node.cjs` in a directory.
 *
 * Jest with jsdom asks for `browser`, as bundlers do, but only they ask for `module`. Whatever can
 * `require` an ES module asks for `module-sync`, and so has only one copy of the package.
 */
export function entryConditions(directory: string, page = 'index.js'): object {
  const [browser, module, script, either] = [page, 'node.js', 'node.cjs', EITHER].map(
    (file) => `${directory}/${file}`,
  );
  const development = developmentEntryOf(`${directory}/${page}`);
  // Vitest passes a project's conditions on to Node.js, which cannot load that entry.
  const bundled = { node: browser, development, default: browser };
  return {
    browser: { module: bundled, 'module-sync': module, require: either, default: browser },
    node: { 'module-sync': module, require: script, default: module },
    default: browser,
  };
}

const developmentEntryOf = (page: string): string => page.replace(/\.js$/, '-dev.jsx');

/**
 * Writes the file that development servers get for a module. Before version 8, Vite's moves a dependency's code
 * away from its workers and programs, unless its entry has an ending such as this one, which all bundlers read.
 */
export function writeDevelopmentEntry(directory: string, page: string): void {
  writeFileSync(
    join(directory, developmentEntryOf(page)),
    `// This file's ending keeps Vite from pre-bundling the package.
export * from './${page}';
// Vite 8 imports this for a dependency that calls require().
export default undefined;
// Outside its project, Vite serves only the files that a module may import.
if (false) import.meta.glob(['./*', '!./*.{cjs,json,map,ts}'], { query: '?url', exhaustive: true });
`,
  );
}

/**
 * A bundler with conditions of its own asks for the same ones as Jest with jsdom. Only the bundler
 * applies {@link browserField}, and esbuild only to relative imports, such as the one in this file.
 */
const EITHER = 'require.cjs';

/** Writes the file that `require` gets under the condition `browser`. */
export function writeRequireEntry(directory: string, prefix = ''): void {
  writeFileSync(
    join(directory, prefix + EITHER),
    `module.exports = require('./${prefix}node.cjs');\n`,
  );
}

/** The field `browser` of the manifest. */
export function browserField(directory: string, page = 'index.js'): object {
  return { [`${directory}/node.cjs`]: `${directory}/${page}` };
}
