/**
 * Bundles the command-line tool into build/cli/: `node release/bundling/cli.mjs`.
 *
 *     backtab.mjs       the tool, for Node 20, which loads one of the next two
 *     run.cjs           the command `run`
 *     commands.mjs      all commands
 *     host.mjs          the process that owns a profile's browser
 *     sim-worker.mjs    the threads of the command `sim`
 *     debug-worker.mjs  the thread of `sim --debug`
 *     toolchain.mjs     what cli/launcher.mjs needs for `setup`
 *     doctor.mjs        the same for `doctor`
 *     cargo*.mjs        the same for `cargo`, and what its compiler calls
 *     go.mjs            the same for `go`
 *     exit.mjs          the same for ending after a failure
 *     ports.mjs         the command `port`
 *     build-runner*.mjs what runs the programs of a build under the wrappers, cargo and go
 *     NAME.mjs          the package's entries for other tools, which share their chunks with this one
 *     runtime.mjs       the tool's runtime, for the server packages that `up` starts
 *     server.mjs        `backtab/server` on that runtime
 *     site/             the page of the command `bundle`, which imports the library
 *     link/             sdk/link with the packages that it uses, for where these are not installed
 *     page/             what that process serves: the page of a tab and the worker of a node
 *
 * Does nothing when no source has changed.
 */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { bundle, forTool } from './bundle.ts';
import { externalLibrary } from './external-library.mjs';
import { lazyModules } from './lazy-modules.ts';
import { nodeScript } from './node-bundle.ts';
import { writeNotices } from './notices.mjs';
import { unlessUpToDate } from './up-to-date.ts';
import { buildWorker } from './worker.mjs';

const output = 'build/cli';
const linkSteps = 'sdk/link';
const html = 'cli/src/browser/page/index.html';
const jco = 'node_modules/@bytecodealliance/jco-transpile';

/** jco's own version mounts the host's files, and looks for its modules in the layout of its package. */
const TOOL_IMPORTS = `
  import { readFile } from 'node:fs/promises';
  import { WASIShim } from '@bytecodealliance/preview2-shim/instantiation';
  export const createToolImports = () => new WASIShim().getImportObject();
  export const compileCoreModule = async ({ pathname }) =>
    WebAssembly.compile(await readFile(new URL(pathname.split('/').at(-1), import.meta.url)));`;

/**
 * jco's tools only compute, so they get the small implementation of WASI, for pages: the one for Node
 * starts a thread and needs a native module.
 *
 * @type {import('esbuild').Plugin}
 */
const wasiForJco = {
  name: 'wasi-for-jco',
  setup({ onLoad, onResolve, resolve }) {
    onLoad({ filter: /jco-transpile[\\/]dist[\\/]tool-imports\.js$/ }, () => ({
      contents: TOOL_IMPORTS,
    }));
    onResolve({ filter: /^@bytecodealliance\/preview2-shim(\/|$)/ }, async (args) => {
      if (args.pluginData === wasiForJco) return undefined;
      const { kind, resolveDir } = args;
      const { path, errors } = await resolve(args.path, {
        kind,
        resolveDir,
        pluginData: wasiForJco,
      });
      return {
        path: path.replace(/(preview2-shim[\\/]dist[\\/])nodejs([\\/])/, '$1browser$2'),
        errors,
      };
    });
  },
};

/** @type {import('esbuild').BuildOptions} */
const toolModule = {
  ...forTool,
  plugins: [lazyModules, wasiForJco],
  // Its CommonJS form, which Node takes, loads its parts in a way that bundlers do not see.
  alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
  outdir: output,
  outExtension: { '.js': '.mjs' },
  banner: {
    // CommonJS packages in an ES module bundle call a `require` that has to exist.
    js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url);",
  },
};

/**
 * A module that two entries share moves into chunks/, from where its relative URLs lead astray.
 *
 * @param {import('esbuild').Metafile} metafile
 */
function checkChunks({ outputs }) {
  const moved = Object.entries(outputs)
    .flatMap(([path, { inputs }]) => (path.includes('/chunks/') ? Object.keys(inputs) : []))
    .filter((path) => /^(cli|builder)\//.test(path))
    .filter((path) => /import\.meta\.(url\)|dirname)/.test(readFileSync(path, 'utf8')));
  if (moved.length > 0)
    throw new Error(
      `${moved.join(', ')} must not use import.meta in a chunk; pass it the entry's URL`,
    );
}

const files = { stamp: 'build/cli-files.json', sources: [linkSteps, html], results: [output] };
await unlessUpToDate(files, async () => {
  const results = await Promise.all([
    // These start for each program, so they have no chunks to load.
    bundle({
      ...toolModule,
      entryPoints: {
        backtab: 'cli/src/main.ts',
        'build-runner-client': 'builder/build-runner/client/main.ts',
      },
    }),
    bundle({
      ...toolModule,
      ...nodeScript,
      inject: [],
      define: { 'import.meta.url': nodeScript.define['import.meta.url'] },
      // A script has no other member of it.
      logOverride: { 'empty-import-meta': 'error' },
      entryPoints: { run: 'cli/src/run/main.ts' },
      minifyWhitespace: true,
      lineLimit: 200,
    }),
    bundle({
      ...toolModule,
      entryPoints: {
        commands: 'cli/src/all-commands.ts',
        host: 'cli/src/browser/host/main.ts',
        'sim-worker': 'cli/src/sim/worker.ts',
        'debug-worker': 'cli/src/sim/debug/worker.ts',
        doctor: 'cli/src/doctor/command.ts',
        cargo: 'cli/src/cargo/command.ts',
        'cargo-adapt': 'builder/rust/adapt.ts',
        go: 'cli/src/go/command.ts',
        exit: 'shim/src/nodejs/exit.ts',
        ports: 'builder/ports/main.ts',
        toolchain: 'builder/toolchain/index.ts',
        'build-runner': 'builder/build-runner/main.ts',
        'build-runner-launcher': 'builder/build-runner/for-launcher.ts',
        runtime: 'shim/src/nodejs/index.ts',
        server: 'shim/src/server/index.ts',
        description: 'shim/src/nodejs/description.ts',
        gateway: 'shim/src/nodejs/gateway.ts',
        native: 'shim/src/nodejs/native.ts',
        ...Object.fromEntries(
          readdirSync(linkSteps)
            .filter((name) => name.endsWith('.mjs'))
            .map((name) => [`link/${basename(name, '.mjs')}`, join(linkSteps, name)]),
        ),
      },
      splitting: true,
      chunkNames: 'chunks/[name]-[hash]',
    }),
    bundle({
      entryPoints: {
        page: 'cli/src/browser/page/page.ts',
        nats: 'shim/src/net/carrier/nats/index.ts',
      },
      outdir: join(output, 'page'),
      sourcemap: true,
    }),
    bundle({
      entryPoints: { server: 'shim/src/server/index.ts' },
      plugins: [externalLibrary({ 'index.ts': 'backtab' })],
      outdir: join(output, 'page'),
    }),
    bundle({
      entryPoints: { site: 'cli/src/bundle/page/main.ts', index: 'cli/src/bundle/page/index.html' },
      loader: { '.html': 'copy' },
      plugins: [externalLibrary({ 'index.ts': 'backtab' })],
      outdir: join(output, 'site'),
    }),
    bundle({
      entryPoints: ['cli/src/bundle/page/storage/prelude.ts'],
      format: 'iife',
      minify: true,
      outdir: join(output, 'site'),
    }),
    // The host sends these two at each visit.
    bundle({
      entryPoints: ['cli/src/bundle/page/boot.ts', 'cli/src/bundle/page/service-worker.ts'],
      format: 'iife',
      minify: true,
      outdir: join(output, 'site'),
    }),
  ]);
  for (const { metafile } of results) checkChunks(metafile);
  const editor = await bundle({
    entryPoints: ['cli/src/bundle/page/editor.ts'],
    minify: true,
    outdir: join(output, 'site'),
  });
  writeNotices([editor], join(output, 'site/LICENSES.txt'));
  results.push(
    editor,
    ...(await buildWorker(join(output, 'page'), { sourcemap: true, forNode: true })),
  );
  mkdirSync(join(output, 'page'), { recursive: true });
  copyFileSync(html, join(output, 'page/index.html'));
  // Chunks, which are named by their contents, and removed scripts would pile up.
  const made = new Set(
    results.flatMap(({ metafile }) => Object.keys(metafile.outputs).map((path) => basename(path))),
  );
  for (const folder of ['.', 'chunks', 'link']) {
    for (const name of readdirSync(join(output, folder))) {
      if (/\.(mjs|wasm)$/.test(name) && !made.has(name)) rmSync(join(output, folder, name));
    }
  }
  // jco's tools, which are a chunk of their own, load these from beside themselves.
  for (const name of readdirSync(join(jco, 'vendor'))) {
    if (/^wasm-tools\..*wasm$/.test(name)) {
      copyFileSync(join(jco, 'vendor', name), join(output, 'chunks', name));
    }
  }
  writeNotices(results, join(output, 'LICENSES.txt'));
});
