/** Digests of what a port is made from, which tell whether its cached build is still right. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { digest, digestOfPath } from '../digest.ts';
import { digestOfCode } from '../source-code.ts';
import { encoderVersion } from '../toolchain/configuration.ts';
import { archiveMember } from '../toolchain/debian.ts';
import { filesBelow } from './files.ts';
import type { Recipe } from './recipe.ts';

const contentOf = (path: string): Buffer => (existsSync(path) ? readFileSync(path) : Buffer.of());

function codeBelow(directory: string, ignored: RegExp): string {
  return digestOfCode(
    directory,
    filesBelow(directory).filter((file) => !ignored.test(file)),
  );
}

/** A value of the toolchain's driver.conf. */
export const configured = (toolchain: string, key: string): string =>
  new RegExp(`^${key}=(.*)$`, 'm').exec(
    readFileSync(join(toolchain, 'driver.conf'), 'utf8'),
  )?.[1] ?? '';

/** The public names and system calls in a library's index, after a count and as many offsets. */
function symbolsOf(library: string): string[] {
  const index = archiveMember(contentOf(library), /^\/ /);
  const names = index?.toString('latin1', 4 + 4 * index.readUInt32BE(0)).split('\0') ?? [];
  return names.filter((name) => /^([a-z]|__kernel_)/i.test(name));
}

/**
 * What objects and the answers of configure depend on: the compiler with its driver and wrappers, the
 * headers, and which functions exist.
 */
export function libraryKey(root: string, toolchain: string): string {
  const stamps = ['sysroot', 'sdk', 'compiler'].map((name) =>
    contentOf(join(toolchain, 'stamps', name)),
  );
  const symbols = ['libc.a', 'libmissing.a'].flatMap((name) =>
    symbolsOf(join(toolchain, 'runtime', name)),
  );
  const versions = contentOf(join(toolchain, 'versions'));
  return digest(
    ...stamps,
    versions,
    digestOfCode(join(root, 'ports'), ['port.sh']),
    ...['sdk/cross', 'sdk/cmake'].map((folder) => codeBelow(join(root, folder), /\.md$/)),
    // No port includes backtab's own headers.
    codeBelow(join(toolchain, 'runtime/include'), /^backtab\//),
    configured(toolchain, 'flags'),
    ...[...new Set(symbols)].sort(),
  );
}

/** What only linking depends on: the code of the C library and the kernel, and the linker. */
export function linkerKey(toolchain: string): string {
  return digest(
    // The sanitizers' libraries may be added later. The stamp covers their sources.
    digestOfPath(join(toolchain, 'runtime'), /^include\/|^compiler-rt\/lib(a|ub)san\.a/),
    contentOf(join(toolchain, 'stamps/compiler-rt')),
    contentOf(join(toolchain, 'bin/backtab-cc')),
    contentOf(configured(toolchain, 'builtins')),
    digestOfPath(dirname(configured(toolchain, 'componentize')), /\.m?ts$/),
    encoderVersion,
  );
}

/** What only Go programs depend on. The package has builder/go in a bundle. */
export function goKey(root: string): string {
  const folders = ['sdk/go', existsSync(join(root, 'builder/go')) ? 'builder/go' : 'build/cli'];
  return digest(...folders.map((folder) => digestOfPath(join(root, folder))));
}

/** What only Rust code depends on, apart from its compiler. */
export function rustKey(root: string): string {
  return digest(...['sdk/rust', 'builder/rust'].map((folder) => digestOfPath(join(root, folder))));
}

/** What is in a port's folder for other purposes than building it. */
const NOT_AN_INPUT = /^(recipe\.sh|(cluster|start)\.json)$|\.(ts|md)$/;
/** None of our recipes builds from its folder `tests`, but a user's may. */
const NOT_OUR_INPUT = new RegExp(`${NOT_AN_INPUT.source}|^tests/`);

/** The folders that a shell script refers to as `$ports/NAME`. */
export const portsNamedIn = (script: string): string[] =>
  Array.from(script.matchAll(/\$\{?ports\}?"?\/([\w.-]+)/g), ([, name = '']) => name);

/**
 * A digest of a recipe, with the files of each port's folder that it or their scripts refer to.
 *
 * @param isLinking - whether the function `programs` counts
 */
export function recipeKey(recipe: Recipe, ports: string, isLinking: boolean): string {
  const functions = [...recipe.functions].filter(([name]) => isLinking || name !== 'programs');
  const text = [...recipe.variables, ...functions.map(([, body]) => body)]
    .join('\n')
    .replaceAll(`${recipe.folder}/`, '$port/')
    .replaceAll(`${ports}/`, '$ports/');
  const foldersIn = (script: string): string[] => [
    ...(/\$\{?port\b/.test(script) ? [recipe.folder] : []),
    ...portsNamedIn(script).map((name) => join(ports, name)),
  ];
  const folders = new Set(foldersIn(text));
  for (const folder of folders) {
    const scripts = filesBelow(folder).filter((file) => /(?<!^recipe)\.sh$/.test(file));
    for (const file of scripts)
      for (const other of foldersIn(readFileSync(join(folder, file), 'utf8'))) folders.add(other);
  }
  const digests = Array.from(folders, (folder) =>
    digestOfPath(folder, dirname(folder) === ports ? NOT_OUR_INPUT : NOT_AN_INPUT),
  );
  return digest(text, ...digests);
}
