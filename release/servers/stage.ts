/** Writes the part of a server's package that runs: its manifest, code, types and programs. */
import { isUtf8 } from 'node:buffer';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, posix, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { gzipSync } from 'node:zlib';
import { build, type BuildOptions } from 'esbuild';
import { readStart, type Start } from '../../cli/src/cluster.ts';
import { ToolError } from '../../builder/errors.ts';
import { withDependencies, type Recipe } from '../../builder/ports/recipe.ts';
import manifest from '../../package.json' with { type: 'json' };
import { gallery, ports } from '../../builder/gallery.ts';
import {
  browserField,
  entryConditions,
  nodeModule,
  nodeScript,
  writeRequireEntry,
} from '../bundling/node-bundle.ts';
import { describeSource } from './notices.ts';

/** The root of the checkout. */
export const root = resolve(import.meta.dirname, '../..');

/** How the sources name the package `backtab`. */
const RUNTIME = /\.\.\/(\.\.\/shim\/src\/)?index\.ts/g;

/** A text up to this many bytes is part of the code, which saves a page a request. */
const LONGEST_INLINE = 4096;

const executable = {
  format: 'esm',
  platform: 'node',
  banner: { js: '#!/usr/bin/env node' },
} as const;

/** How a package starts its server, if a port's `package.ts` makes that differ from its `start.json`. */
export interface PackageStart extends Start {
  readonly argv0?: string;
  /** The contents of short files, by absolute path. */
  readonly texts?: Readonly<Record<string, string>>;
  /** The paths of snapshot files, with the keys of `disks` in src/start.ts. */
  readonly disks?: Readonly<Record<string, string>>;
  /** The paths of images, by mount point. */
  readonly images?: Readonly<Record<string, string>>;
  /** Whether pages download the program with gzip, whatever their web server does. The package then has it twice. */
  readonly compresses?: boolean;
  /** The programs of the gallery that are in those files, for the licenses. */
  readonly used?: readonly string[];
  /** The source of the package's command. */
  readonly command?: string;
}

async function startOf({ folder }: Recipe): Promise<PackageStart> {
  const start = readStart(join(folder, 'start.json'));
  const path = join(folder, 'package.ts');
  if (!existsSync(path)) return start;
  // cast: docs/guide/adding-a-server.md describes this module.
  const { packageStart } = (await import(pathToFileURL(path).href)) as {
    packageStart: (start: Start) => Promise<PackageStart>;
  };
  return await packageStart(start);
}

/** Copies the files that a server starts with into its package, and returns the texts of src/start.ts. */
function stageStart(
  name: string,
  start: PackageStart,
  directory: string,
): { page: string; node: string } {
  const { program, argv0, args, env, file, tmp, texts = {}, disks = {}, images = {} } = start;
  const copy = (content: Buffer, fileName: string): string => {
    const target = join(directory, fileName);
    if (existsSync(target) && !readFileSync(target).equals(content)) {
      throw new Error(`two files of a start.json have the name ${fileName}`);
    }
    writeFileSync(target, content);
    // Bundlers find a file only by an expression of this form.
    return `new URL(${JSON.stringify(`./${fileName}`)}, import.meta.url)`;
  };
  const stage = (path: string): string => {
    const content = readFileSync(path);
    const isProgram = content.toString('latin1', 0, 4) === '\0asm';
    if (!isProgram && content.length <= LONGEST_INLINE && isUtf8(content))
      return JSON.stringify(content.toString());
    return copy(content, basename(path) + (isProgram && !path.endsWith('.wasm') ? '.wasm' : ''));
  };
  const members = (entries: readonly (readonly [string, string])[]): string =>
    `{ ${entries.map(([key, code]) => `${JSON.stringify(key)}: ${code}`).join()} }`;
  const copies = members(
    Object.entries(disks).map(([key, path]) => [
      key,
      copy(readFileSync(path), `${basename(key)}.snapshot`),
    ]),
  );
  const files = members([
    ...file.map(({ guest, host }) => [guest, stage(host)] as const),
    ...Object.entries(texts).map(([path, text]) => [path, JSON.stringify(text)] as const),
  ]);
  const plain = JSON.stringify({ name, argv0, args, env, tmp }).slice(1, -1);
  const mounted = members(
    Object.entries(images).map(([key, path]) => [
      key,
      copy(readFileSync(path), `${basename(key)}.img`),
    ]),
  );
  const source = (url: string): string =>
    `export const serverStart = { program: ${url}, files: ${files}, disks: ${copies}, images: ${mounted}, ${plain} };`;
  const node = source(stage(program));
  if (start.compresses !== true) return { page: node, node };
  // With the ending .gz, some web servers would decompress the file on its way.
  const compressed = `${basename(program, '.wasm')}.wasm.bin`;
  return { page: source(copy(gzipSync(readFileSync(program)), compressed)), node };
}

/**
 * Builds a server, and replaces `directory` by its package, without the types and notices.
 *
 * @returns the ports whose sources are compiled into it, the server first
 */
export async function stageCode(server: Recipe, directory: string): Promise<Recipe[]> {
  const { name, folder, title } = server;
  const entryPoint = join(folder, 'server.ts');
  if (!existsSync(entryPoint))
    throw new ToolError(`the port ${name} is not a server; it has no server.ts`);
  const copied = await ports.copyPrograms([server], gallery);
  const start = await startOf(server);
  const used = [start.program, ...start.file.map(({ host }) => host), ...(start.used ?? [])];
  const providers = [...copied]
    .filter(([, files]) => files.some((file) => used.includes(join(gallery, file))))
    .map(([recipe]) => recipe);
  const parts = [server, ...withDependencies(providers)].flatMap((each) => [each, ...each.sources]);
  // Two ports may build the same source.
  const upstreams = parts.filter(
    ({ source }, index) =>
      source !== undefined &&
      parts.findIndex((other) => isDeepStrictEqual(other.source, source)) === index,
  );
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const staged = stageStart(name, start, directory);
  const bundle = (
    entry: string,
    runtime: string,
    options: BuildOptions,
    source = entryPoint,
  ): Promise<unknown> =>
    build({
      ...options,
      absWorkingDir: root,
      entryPoints: { [entry]: source },
      outdir: directory,
      ...{ bundle: true, target: 'es2022', logLevel: 'warning' },
      plugins: [
        {
          name: 'runtime',
          setup(plugin) {
            plugin.onResolve({ filter: /index\.ts$/ }, ({ path }) =>
              path.replace(RUNTIME, '') === '' ? { path: runtime, external: true } : undefined,
            );
            const contents = runtime === 'backtab' ? staged.page : staged.node;
            plugin.onLoad({ filter: /src.server.assets\.ts$/ }, () => ({ contents }));
          },
        },
      ],
    });
  await Promise.all([
    bundle('index', 'backtab', { format: 'esm' }),
    bundle('node', 'backtab/node', nodeModule),
    bundle('node', 'backtab/node', nodeScript),
    start.command && bundle('command', 'backtab/node', executable, start.command),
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
    description: `${title} compiled to WebAssembly, for a page or for tests in Node.js`,
    type: 'module',
    license: [...new Set(licenses)].join(' AND '),
    sideEffects: false,
    // A node's worker reads the program, and cannot look into the archives of Yarn PnP.
    preferUnplugged: true,
    exports: { '.': { types: './index.d.ts', ...entryConditions('.') } },
    browser: browserField('.'),
    // Not the server's own name, which would hide a native one from the project's scripts.
    ...(start.command && { bin: { [`backtab-${name}`]: 'command.js' } }),
    // Servers share a network only if they share one copy of the runtime.
    peerDependencies: { backtab: `^${manifest.version}` },
    sources: await Promise.all(upstreams.map(describeSource)),
  };
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(description, null, 2)}\n`);
  return upstreams;
}

/** Adds the declarations to the packages in the folders of a directory. */
export function stageTypes(directory: string, servers: readonly Recipe[]): void {
  const emitted = mkdtempSync(join(tmpdir(), 'backtab-types-'));
  try {
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    execFileSync(process.execPath, [tsc, '-p', import.meta.dirname, '--outDir', emitted], {
      stdio: 'inherit',
    });
    for (const { name } of servers) {
      // The declarations of the entry, and of all that they import, in one flat directory.
      const modules = new Map([[`ports/${name}/server`, 'index']]);
      for (const [source, module] of modules) {
        const text = readFileSync(join(emitted, `${source}.d.ts`), 'utf8')
          .replaceAll(RUNTIME, 'backtab')
          .replaceAll(/'(\.[^']*)\.ts';/g, (_, path: string) => {
            const imported = posix.join(source, '..', path);
            const flat = imported.replace(/^(shim\/src\/server|ports)\//, '').replaceAll('/', '-');
            if (!modules.has(imported)) modules.set(imported, flat);
            return `'./${modules.get(imported)}.js';`;
          });
        writeFileSync(join(directory, name, `${module}.d.ts`), text);
      }
    }
  } finally {
    rmSync(emitted, { recursive: true });
  }
}
