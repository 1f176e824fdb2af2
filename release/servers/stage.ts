/** Writes the part of a server's package that runs: its manifest, code, types and programs. */
import { isUtf8 } from 'node:buffer';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { gzipSync } from 'node:zlib';
import type { BuildOptions, Plugin } from 'esbuild';
import { readStart, type Start } from '../../cli/src/up/cluster.ts';
import { ToolError } from '../../builder/errors.ts';
import { withDependencies, type Recipe } from '../../builder/ports/recipe.ts';
import manifest from '../../package.json' with { type: 'json' };
import { gallery, ports } from '../../builder/gallery.ts';
import * as contract from '../../shim/src/server/index.ts';
import { bundle, root } from '../bundling/bundle.ts';
import {
  browserField,
  entryConditions,
  nodeModule,
  nodeScript,
  writeDevelopmentEntry,
  writeRequireEntry,
} from '../bundling/node-bundle.ts';
import { runVisibly } from '../dist/commands.ts';
import { versionFields } from '../dist/manifest.ts';
import { checkCalls } from '../dist/trapping-calls.ts';
import { hasDrizzle, separateClient, stageDrizzle } from './client.ts';
import { describeSource } from './notices.ts';

export { root };

/** The build for bundlers. Pages without one load `index.js`. */
const FOR_BUNDLERS = 'module.js';

/** Finds `backtab/server` beside the runtime in a page whose import map names only `backtab`. */
const serverBesideRuntime: Plugin = {
  name: 'server-beside-runtime',
  setup(plugin) {
    const [filter, namespace] = [/^backtab\/server$/, 'import-map'];
    plugin.onResolve({ filter }, ({ path }) => ({ path, namespace }));
    plugin.onLoad({ filter, namespace }, () => ({
      contents: `import { importServerModule } from './shim/src/server/beside-runtime.ts';
      export const { ${Object.keys(contract).join()} } = await importServerModule();`,
      resolveDir: root,
    }));
  },
};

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
  /** The paths of snapshot files, with the keys of `Assets.disks`. */
  readonly disks?: Readonly<Record<string, string>>;
  /** The paths of images, by mount point. */
  readonly images?: Readonly<Record<string, string>>;
  /** The mount points of images of which programs read little. A bundle does not download those whole. */
  readonly lazy?: readonly string[];
  /** The paths of files that only some starts need, by their names in the package. */
  readonly resources?: Readonly<Record<string, string>>;
  /** Whether pages download the program with gzip, whatever their web server does. The package then has it twice. */
  readonly compresses?: boolean;
  /** The programs of the gallery that are in those files, for the licenses. */
  readonly used?: readonly string[];
  /** The ports whose data is in those files, for the licenses too. */
  readonly data?: readonly Recipe[];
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

/** Copies the files that a server starts with into its package, and returns the texts of ports/shared/assets.ts. */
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
      copy(readFileSync(path), basename(key) + (start.lazy?.includes(key) ? '.lazy.img' : '.img')),
    ]),
  );
  const resources = members(
    Object.entries(start.resources ?? {}).map(([key, path]) => [
      key,
      copy(readFileSync(path), key),
    ]),
  );
  const source = (url: string, moduleUrl = 'undefined'): string =>
    `export const assets = { program: ${url}, files: ${files}, disks: ${copies}, images: ${mounted}, resources: ${resources}, ${plain} };
    export const nodeModuleUrl = ${moduleUrl};`;
  const programUrl = stage(program);
  const node = source(programUrl, 'import.meta.url');
  if (start.compresses !== true) return { page: source(programUrl), node };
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
  // Packing cannot see the programs in disks and images.
  checkCalls(start.used ?? []);
  const providers = [...copied]
    .filter(([, files]) => files.some((file) => used.includes(join(gallery, file))))
    .map(([recipe]) => recipe);
  const parts = [server, ...withDependencies(providers), ...(start.data ?? [])].flatMap((each) => [
    each,
    ...each.sources,
  ]);
  // Two ports may build the same source.
  const upstreams = parts.filter(
    ({ source }, index) =>
      source !== undefined &&
      parts.findIndex((other) => isDeepStrictEqual(other.source, source)) === index,
  );
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const staged = stageStart(name, start, directory);
  const write = (file: string, contents: string, given: BuildOptions): Promise<unknown> => {
    const options = {
      ...given,
      target: 'es2022',
      external: ['backtab', ...(given.external ?? [])],
    };
    return bundle({
      entryPoints: [entryPoint],
      ...options,
      outfile: join(directory, file),
      plugins: [
        ...(options.plugins ?? []),
        separateClient(directory, file, options),
        {
          name: 'assets',
          setup: (plugin) =>
            plugin.onLoad({ filter: /ports.shared.assets\.ts$/ }, () => ({ contents })),
        },
      ],
    });
  };
  await Promise.all([
    write('index.js', staged.page, { plugins: [serverBesideRuntime] }),
    write(FOR_BUNDLERS, staged.page, {}),
    write('node.js', staged.node, nodeModule),
    write('node.cjs', staged.node, nodeScript),
    start.command &&
      write('command.js', staged.node, { ...executable, entryPoints: [start.command] }),
  ]);
  writeRequireEntry(directory);
  writeDevelopmentEntry(directory, FOR_BUNDLERS);
  const licenses = [
    manifest.license,
    'MIT',
    // That of ieee754, on which the `Buffer` for pages depends.
    ...(existsSync(join(directory, 'client.js')) ? ['BSD-3-Clause'] : []),
    ...upstreams.flatMap(({ license }) => license.split(' AND ')),
    // AND binds more tightly than OR.
  ].map((term) => term.replace(/^[^(]* OR .*/, '($&)'));
  const versions = versionFields('server');
  const description = {
    name: `@backtab/${name}`,
    ...versions,
    ...(hasDrizzle(server) && {
      // A range would make npm refuse projects that use another version, with another driver.
      peerDependencies: { ...versions.peerDependencies, 'drizzle-orm': '*' },
      peerDependenciesMeta: { 'drizzle-orm': { optional: true } },
    }),
    description: `${title} compiled to WebAssembly, for a page or for tests in Node.js`,
    type: 'module',
    license: [...new Set(licenses)].join(' AND '),
    sideEffects: false,
    // A node's worker reads the program, and cannot look into the archives of Yarn PnP.
    preferUnplugged: true,
    exports: {
      '.': { types: './index.d.ts', ...entryConditions('.', FOR_BUNDLERS) },
      ...(hasDrizzle(server) && { './drizzle': await stageDrizzle(server, directory) }),
      './package.json': './package.json',
    },
    browser: browserField('.', FOR_BUNDLERS),
    // Not the server's own name, which would hide a native one from the project's scripts.
    ...(start.command && { bin: { [`backtab-${name}`]: 'command.js' } }),
    sources: await Promise.all(upstreams.map(describeSource)),
  };
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(description, null, 2)}\n`);
  return upstreams;
}

/** Adds the declarations to the packages in the folders of a directory. */
export async function stageTypes(directory: string, servers: readonly Recipe[]): Promise<void> {
  const emitted = mkdtempSync(join(tmpdir(), 'backtab-types-'));
  try {
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    await runVisibly(process.execPath, [tsc, '-p', import.meta.dirname, '--outDir', emitted]);
    for (const server of servers) {
      const { name } = server;
      // The declarations of the entry, and of all that they import, in one flat directory.
      const modules = new Map([[`ports/${name}/server`, 'index']]);
      if (hasDrizzle(server)) modules.set(`ports/${name}/drizzle`, 'drizzle');
      for (const [source, module] of modules) {
        const text = readFileSync(join(emitted, `${source}.d.ts`), 'utf8').replaceAll(
          /'(\.[^']*)\.ts';/g,
          (_, path: string) => {
            const imported = posix.join(source, '..', path);
            const flat = imported.replace(/^ports\//, '').replaceAll('/', '-');
            if (!modules.has(imported)) modules.set(imported, flat);
            return `'./${modules.get(imported)}.js';`;
          },
        );
        writeFileSync(join(directory, name, `${module}.d.ts`), text);
        if (module.endsWith('drizzle'))
          writeFileSync(
            join(directory, name, `${module}.d.cts`),
            text.replaceAll("drizzle.js'", "drizzle.cjs'"),
          );
      }
    }
  } finally {
    rmSync(emitted, { recursive: true });
  }
}
