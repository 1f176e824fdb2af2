/** Makes components with interfaces of their own. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext } from 'node:test';
import { componentEmbed, componentNew, parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { spawn, type Node, type SpawnOptions } from 'backtab';
import { drivers, root, runOk } from '../../support/sdk.ts';

export const directory = mkdtempSync(join(tmpdir(), 'backtab-interfaces-'));
after(() => rmSync(directory, { recursive: true }));

/** A component of a world and a core module. Without a module, its functions trap. */
export async function component(witSource: string, wat?: string): Promise<Uint8Array> {
  const core = wat === undefined ? { dummy: true } : { binary: await parse(wat) };
  return componentNew(await componentEmbed({ witSource, ...core }));
}

export const libraryWit = readFileSync(join(import.meta.dirname, 'library.wit'), 'utf8');

/** Makes the object file that gives a component a world of a WIT file in this folder. */
export async function worldObject(name: string, wit: string, world: string): Promise<string> {
  const [source, object] = [join(directory, `${name}.s`), join(directory, `${name}.o`)];
  const embed = [join(root, 'sdk/link/component-type.mjs'), join(import.meta.dirname, wit), world];
  writeFileSync(source, (await runOk(process.execPath, embed)).stdout);
  await runOk(drivers.cxx, ['-c', source, '-o', object]);
  return object;
}

/** Builds a C++ file of this folder, and resolves to the path of the component. */
export async function buildCpp(name: string, source: string, flags: string[]): Promise<string> {
  const output = join(directory, `${name}.wasm`);
  const options = ['-O1', '-Wall', '-Wextra', '-Werror', ...flags];
  await runOk(drivers.cxx, [join(import.meta.dirname, source), ...options, '-o', output]);
  return output;
}

/** Builds library.cc. */
export async function buildLibrary(name: string, ...flags: string[]): Promise<string> {
  const world = await worldObject(name, 'library.wit', 'library');
  return buildCpp(name, 'library.cc', [world, '-mexec-model=reactor', ...flags]);
}

/** The functions of endings.wit, as `jco types` declares them. */
export interface Endings {
  readonly fail: (how: string) => void;
  readonly save: (first: number, count: number) => void;
  readonly compute: (first: number, count: number, renames: boolean) => void;
}

/** Builds endings.cc as a library. */
export async function buildEndings(name: string, ...flags: string[]): Promise<string> {
  const world = await worldObject(name, 'endings.wit', 'endings');
  return buildCpp(name, 'endings.cc', [world, '-mexec-model=reactor', ...flags]);
}

/** Starts a node that ends with the test. */
export function start(t: TestContext, options: SpawnOptions): Node {
  const node = spawn(options);
  t.after(() => (node.kill(), node.exited));
  return node;
}
