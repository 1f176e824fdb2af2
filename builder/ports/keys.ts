/** Digests of what a port is made from, which tell whether its cached build is still right. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { archiveMember } from '../toolchain/debian.ts';
import { filesBelow } from './files.ts';
import type { Recipe } from './recipe.ts';

/** A short hash of several values. */
export function digest(...parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length}\0`).update(part);
  return hash.digest('hex').slice(0, 32);
}

const contentOf = (path: string): Buffer => (existsSync(path) ? readFileSync(path) : Buffer.of());

function digestBelow(directory: string, isIgnored: RegExp): string {
  const files = filesBelow(directory).filter((file) => !isIgnored.test(file));
  return digest(...files.flatMap((file) => [file, contentOf(join(directory, file))]));
}

const configured = (toolchain: string, key: string): string =>
  new RegExp(`^${key}=(.*)$`, 'm').exec(
    readFileSync(join(toolchain, 'driver.conf'), 'utf8'),
  )?.[1] ?? '';

/** The public names in the index of a static library, which follow a count and as many offsets. */
function symbolsOf(library: string): string[] {
  const index = archiveMember(contentOf(library), /^\/ /);
  const names = index?.toString('latin1', 4 + 4 * index.readUInt32BE(0)).split('\0') ?? [];
  return names.filter((name) => /^[a-z]/i.test(name));
}

/**
 * What objects and the answers of configure depend on: the compiler with its driver and wrappers, the
 * headers, and which functions exist.
 */
export function libraryKey(root: string, toolchain: string): string {
  const stamps = ['sysroot', 'sdk', 'driver'].map((name) =>
    contentOf(join(toolchain, 'stamps', name)),
  );
  const symbols = ['libc.a', 'libmissing.a'].flatMap((name) =>
    symbolsOf(join(toolchain, 'runtime', name)),
  );
  const versions = contentOf(join(toolchain, 'versions'));
  return digest(
    ...stamps,
    versions,
    ...['sdk/cross', 'sdk/cmake'].map((folder) => digestBelow(join(root, folder), /\.md$/)),
    // No port includes backtab's own headers.
    digestBelow(join(toolchain, 'runtime/include'), /^backtab\//),
    configured(toolchain, 'flags'),
    ...[...new Set(symbols)].sort(),
  );
}

/** What only linking depends on: the code of the C library and the kernel, and the linker. */
export function linkerKey(toolchain: string): string {
  return digest(
    digestBelow(join(toolchain, 'runtime'), /^include\//),
    contentOf(join(toolchain, 'bin/backtab-cc')),
    digestBelow(dirname(configured(toolchain, 'componentize')), /\.m?ts$/),
  );
}

/** What is in a port's folder for other purposes than building it. */
const NOT_AN_INPUT = /^(recipe\.sh|probe\.cc|(cluster|start)\.json)$|\.(ts|md)$/;

/**
 * A digest of a recipe, with the files of each port's folder that it refers to.
 *
 * @param isLinking - whether the function `programs` counts
 */
export function recipeKey(recipe: Recipe, ports: string, isLinking: boolean): string {
  const functions = [...recipe.functions].filter(([name]) => isLinking || name !== 'programs');
  const text = [...recipe.variables, ...functions.map(([, body]) => body)]
    .join('\n')
    .replaceAll(`${recipe.folder}/`, '$port/')
    .replaceAll(`${ports}/`, '$ports/');
  const others = Array.from(text.matchAll(/\$\{?ports\}?"?\/([\w.-]+)/g), ([, name = '']) =>
    join(ports, name),
  );
  const folders = [...(/\$\{?port\b/.test(text) ? [recipe.folder] : []), ...others];
  return digest(text, ...folders.map((folder) => digestBelow(folder, NOT_AN_INPUT)));
}
