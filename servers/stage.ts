/** Writes the part of a server's package that runs: its manifest, code, types and programs. */
import { isUtf8 } from 'node:buffer';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { build, type BuildOptions } from 'esbuild';
import { readStart, type Start } from '../cli/src/cluster.ts';
import { ToolError } from '../cli/src/errors.ts';
import { withDependencies, type Recipe } from '../cli/src/ports/recipe.ts';
import manifest from '../package.json' with { type: 'json' };
import { gallery, ports } from '../tools/gallery.ts';
import {
  browserField,
  entryConditions,
  nodeModule,
  nodeScript,
  writeRequireEntry,
} from '../tools/node-bundle.ts';
import { describeSource } from './notices.ts';

/** The root of the checkout. */
export const root = resolve(import.meta.dirname, '..');

/** How the sources name the package `backtab`. */
const RUNTIME = '../../shim/src/index.ts';

/** A text up to this many bytes is part of the code, which saves a page a request. */
const LONGEST_INLINE = 4096;

/** Copies the files that a server starts with into its package, and returns the text of src/start.ts. */
function stageStart({ program, args, env, file, tmp }: Start, directory: string): string {
  const stage = (path: string): string => {
    const content = readFileSync(path);
    const isProgram = content.toString('latin1', 0, 4) === '\0asm';
    if (!isProgram && content.length <= LONGEST_INLINE && isUtf8(content))
      return JSON.stringify(content.toString());
    const name = basename(path) + (isProgram && !path.endsWith('.wasm') ? '.wasm' : '');
    const target = join(directory, name);
    if (existsSync(target) && !readFileSync(target).equals(content)) {
      throw new Error(`two files of a start.json have the name ${name}`);
    }
    writeFileSync(target, content);
    // Bundlers find a file only by an expression of this form.
    return `new URL(${JSON.stringify(`./${name}`)}, import.meta.url)`;
  };
  const files = file.map(({ guest, host }) => `${JSON.stringify(guest)}: ${stage(host)}`);
  const plain = JSON.stringify({ args, env, tmp }).slice(1, -1);
  return `export const serverStart = { program: ${stage(program)}, files: { ${files.join()} }, ${plain} };`;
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
  const start = readStart(join(folder, 'start.json'));
  const used = [start.program, ...start.file.map(({ host }) => host)];
  const providers = [...(await ports.copyPrograms([server], gallery))]
    .filter(([, files]) => files.some((file) => used.includes(join(gallery, file))))
    .map(([recipe]) => recipe);
  const parts = [server, ...withDependencies(providers)].flatMap((each) => [each, ...each.sources]);
  const upstreams = [...new Set(parts)].filter(({ source }) => source !== undefined);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const contents = stageStart(start, directory);
  const bundle = (entry: string, runtime: string, options: BuildOptions): Promise<unknown> =>
    build({
      ...options,
      absWorkingDir: root,
      entryPoints: { [entry]: entryPoint },
      outdir: directory,
      ...{ bundle: true, target: 'es2022', logLevel: 'warning' },
      plugins: [
        {
          name: 'runtime',
          setup(plugin) {
            plugin.onResolve({ filter: /index\.ts$/ }, ({ path }) =>
              path === RUNTIME ? { path: runtime, external: true } : undefined,
            );
            plugin.onLoad({ filter: /servers.src.start\.ts$/ }, () => ({ contents }));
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
    description: `${title} compiled to WebAssembly, for a page or for tests in Node.js`,
    type: 'module',
    license: [...new Set(licenses)].join(' AND '),
    sideEffects: false,
    // A node's worker reads the program, and cannot look into the archives of Yarn PnP.
    preferUnplugged: true,
    exports: { '.': { types: './index.d.ts', ...entryConditions('.') } },
    browser: browserField('.'),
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
      const modules = {
        index: `ports/${name}/server`,
        options: 'servers/src/options',
        server: 'servers/src/server',
      };
      for (const [module, source] of Object.entries(modules)) {
        const text = readFileSync(join(emitted, `${source}.d.ts`), 'utf8')
          .replaceAll(RUNTIME, 'backtab')
          .replaceAll('../../servers/src/', './')
          .replaceAll(".ts';", ".js';");
        writeFileSync(join(directory, name, `${module}.d.ts`), text);
      }
    }
  } finally {
    rmSync(emitted, { recursive: true });
  }
}
