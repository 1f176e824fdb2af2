/** Writes the part of a server's package that runs: its manifest, code, types and programs. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { build, type BuildOptions } from 'esbuild';
import manifest from '../package.json' with { type: 'json' };
import {
  browserField,
  entryConditions,
  nodeModule,
  nodeScript,
  writeRequireEntry,
} from '../tools/node-bundle.ts';
import { catalog, type ServerPackage } from './catalog.ts';

/** The root of the checkout. */
export const root = resolve(import.meta.dirname, '..');

/** How the sources name the package `backtab`. */
const RUNTIME = '../../shim/src/index.ts';

/** @throws Error for a name that is no server's. */
export function packageOf(name: string): ServerPackage {
  const found = Object.hasOwn(catalog, name) ? catalog[name] : undefined;
  if (found !== undefined) return found;
  throw new Error(`there is no server "${name}"; choose from ${Object.keys(catalog).join(', ')}`);
}

/** Replaces `directory` by the package, without its types and notices. */
export async function stageCode(name: string, directory: string): Promise<void> {
  const { upstreams, assets } = packageOf(name);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  for (const [file, path] of Object.entries(assets)) {
    copyFileSync(join(root, path), join(directory, file));
  }
  const bundle = (entry: string, runtime: string, options: BuildOptions): Promise<unknown> =>
    build({
      ...options,
      absWorkingDir: root,
      entryPoints: { [entry]: `servers/src/${name}.ts` },
      outdir: directory,
      ...{ bundle: true, target: 'es2022', logLevel: 'warning' },
      plugins: [
        {
          name: 'runtime',
          setup(plugin) {
            plugin.onResolve({ filter: /index\.ts$/ }, ({ path }) =>
              path === RUNTIME ? { path: runtime, external: true } : undefined,
            );
          },
        },
      ],
    });
  await Promise.all([
    bundle('index', 'backtab', { format: 'esm' }),
    bundle('node', 'backtab/node', nodeModule),
    bundle('node', 'backtab/node', nodeScript),
  ]);
  writeRequireEntry(directory);
  const licenses = [
    manifest.license,
    'MIT',
    ...upstreams.flatMap(({ license }) => license.split(' AND ')),
  ];
  const description = {
    name: `@backtab/${name}`,
    version: manifest.version,
    description: `${upstreams[0].title} compiled to WebAssembly, for a page or for tests in Node.js`,
    type: 'module',
    license: [...new Set(licenses)].join(' AND '),
    sideEffects: false,
    // A node's worker reads the program, and cannot look into the archives of Yarn PnP.
    preferUnplugged: true,
    exports: { '.': { types: './index.d.ts', ...entryConditions('.') } },
    browser: browserField('.'),
    // Servers share a network only if they share one copy of the runtime.
    peerDependencies: { backtab: `^${manifest.version}` },
  };
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(description, null, 2)}\n`);
}

/** Adds the declarations to packages, given as their directories by name. */
export function stageTypes(directories: ReadonlyMap<string, string>): void {
  const emitted = mkdtempSync(join(tmpdir(), 'backtab-types-'));
  try {
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    execFileSync(process.execPath, [tsc, '-p', import.meta.dirname, '--outDir', emitted], {
      stdio: 'inherit',
    });
    for (const [name, directory] of directories) {
      for (const module of [name, 'options', 'server']) {
        const text = readFileSync(join(emitted, 'servers/src', `${module}.d.ts`), 'utf8')
          .replaceAll(RUNTIME, 'backtab')
          .replaceAll(".ts';", ".js';");
        writeFileSync(join(directory, `${module === name ? 'index' : module}.d.ts`), text);
      }
    }
  } finally {
    rmSync(emitted, { recursive: true });
  }
}
