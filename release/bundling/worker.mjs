// @ts-check
/**
 * Bundles the worker of a node, and beside it one file for each layer of shim/src/wasi/layers.ts.
 *
 * esbuild's own splitting would make the files import each other by name, which Vite and webpack break
 * when they copy and rename the worker. So a layer is a function that is handed the modules that the
 * worker, or a layer whose entry it imports, already has. Classes then keep their identity.
 */
import { join, relative, resolve } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { bundle, root } from './bundle.ts';
import { lazyModules } from './lazy-modules.ts';
import { minifyKeepingNames } from './minify.ts';

const WORKER = 'shim/src/worker/main.ts';
const NODE_ENTRIES = {
  'node-worker': 'shim/src/nodejs/worker-loader.ts',
  'node-runtime': 'shim/src/nodejs/worker.ts',
};
const WASI = 'shim/src/wasi';

/**
 * @typedef {object} Bundle
 * @property {string} name
 * @property {string} entry the path of its first module
 * @property {Set<string>} modules the paths of those that it contains
 * @property {Set<string>} shared those of them that other bundles import
 * @property {Bundle[]} needs the layers that it imports
 */

/**
 * @param {string} directory where to write `worker.js` and `wasi-NAME.js`
 * @param {import('esbuild').BuildOptions & { forNode?: boolean, isCompact?: boolean }} [options] `forNode`
 *   adds `node-worker.cjs` and `node-runtime.cjs`, which use the same layers; `isCompact` minifies as far
 *   as stack traces stay readable, and needs `sourcemap`
 */
export async function buildWorker(
  directory,
  { forNode = false, isCompact = false, ...options } = {},
) {
  /** @type {Map<string, Bundle>} */
  const layers = new Map();
  /** @param {Bundle[]} providers */
  const plugins = (providers) => [layerFiles(layers), importsFrom(providers)];
  /** Finds out what a bundle contains. @param {Bundle} scanned @param {Bundle[]} providers */
  const scan = async (scanned, providers) => {
    const { metafile } = await bundle({
      ...options,
      ...{ entryPoints: [scanned.entry], write: false, sourcemap: false },
      plugins: plugins(providers),
    });
    scanned.modules = new Set(Object.keys(metafile.inputs));
  };

  const worker = newBundle('worker', WORKER);
  await scan(worker, []);
  await Promise.all([...layers.values()].map((layer) => scan(layer, [worker])));
  for (const layer of layers.values()) {
    layer.needs = [...layers.values()].filter(
      (other) => other !== layer && layer.modules.has(other.entry),
    );
  }
  // A layer has all the needs of those that it needs, so this order builds it before them, and they
  // know by then what to share.
  const results = [];
  for (const layer of [...layers.values()].sort((a, b) => b.needs.length - a.needs.length)) {
    if (layer.needs.some((other) => other.needs.includes(layer))) {
      throw new Error(`the layer ${layer.name} imports a layer that imports it`);
    }
    const needs = layer.needs.toSorted((a, b) => a.needs.length - b.needs.length);
    const names = JSON.stringify(needs.map(({ name }) => name));
    results.push(
      await bundle({
        ...options,
        stdin: {
          contents: `export * as entry from './${layer.entry}';\n${listing('shared', layer.shared)}`,
          resolveDir: resolve(),
        },
        format: 'cjs',
        banner: {
          js: `export const needs = ${names};\nexport function link(require) {\nconst module = {};`,
        },
        footer: { js: 'return module.exports;\n}' },
        outfile: join(directory, `wasi-${layer.name}.js`),
        plugins: plugins([worker, ...needs]),
      }),
    );
  }
  results.push(
    await bundle({
      ...options,
      entryPoints: [WORKER],
      outfile: join(directory, 'worker.js'),
      plugins: [...plugins([]), sharedModules(worker.shared)],
    }),
  );
  if (isCompact) {
    for (const name of ['worker', ...[...layers.keys()].map((layer) => `wasi-${layer}`)])
      await minifyKeepingNames(resolve(root, directory, `${name}.js`));
  }
  if (forNode) {
    results.push(
      await bundle({
        ...options,
        // No page downloads these. Node.js prints the whole line of an uncaught exception.
        ...(isCompact && { minifyWhitespace: true, lineLimit: 200 }),
        entryPoints: NODE_ENTRIES,
        external: ['node:*'],
        format: 'cjs',
        // Strict as a module is. shim/src/nodejs/worker-copy.ts reads the version.
        banner: { js: `'use strict';\n// backtab ${manifest.version}` },
        outdir: directory,
        outExtension: { '.js': '.cjs' },
        plugins: [lazyModules, ...plugins([]), sharedModules(worker.shared)],
      }),
    );
  }
  return results;
}

/** @param {string} name @param {string} entry @returns {Bundle} */
function newBundle(name, entry) {
  return { name, entry, modules: new Set(), shared: new Set(), needs: [] };
}

/** The source of a module that exports other modules by their paths. @param {string} name @param {Set<string>} modules */
function listing(name, modules) {
  const paths = [...modules].sort();
  return `${paths.map((path, index) => `import * as m${index} from './${path}';`).join('\n')}
    export const ${name} = { ${paths.map((path, index) => `'${path}': m${index}`).join(', ')} };`;
}

/**
 * Notes the layers, and has the worker import their files.
 *
 * @param {Map<string, Bundle>} layers
 * @returns {import('esbuild').Plugin}
 */
function layerFiles(layers) {
  return {
    name: 'layer-files',
    setup({ onResolve }) {
      onResolve({ filter: /^\.\/[^/]+\/[^/]+\.ts$/ }, ({ path, importer, kind }) => {
        if (kind !== 'dynamic-import' || importer !== resolve(WASI, 'layers.ts')) return undefined;
        const name = path.replace(/^\.\/|(\/index)?\.ts$/g, '').replace('/', '-');
        if (!layers.has(name)) layers.set(name, newBundle(name, join(WASI, path)));
        return { path: `./wasi-${name}.js`, external: true };
      });
    },
  };
}

/**
 * Leaves out of a bundle what the first of the providers that has it can share.
 *
 * @param {Bundle[]} providers
 * @returns {import('esbuild').Plugin}
 */
function importsFrom(providers) {
  return {
    name: 'imports-from',
    setup({ onResolve }) {
      if (providers.length === 0) return;
      onResolve({ filter: /^\..*\.ts$/ }, ({ path, resolveDir }) => {
        const module = relative('.', resolve(resolveDir, path));
        const provider = providers.find(({ modules }) => modules.has(module));
        provider?.shared.add(module);
        return provider && { path: module, external: true };
      });
    },
  };
}

/**
 * @param {Set<string>} modules
 * @returns {import('esbuild').Plugin}
 */
function sharedModules(modules) {
  return {
    name: 'shared-modules',
    setup({ onLoad }) {
      onLoad({ filter: /[\\/]wasi[\\/]shared-modules\.ts$/ }, () => ({
        contents: listing('sharedModules', modules),
        resolveDir: resolve(),
      }));
    },
  };
}
