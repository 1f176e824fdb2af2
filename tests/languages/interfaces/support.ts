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

/** Builds library.cc, and resolves to the path of the component. */
export async function buildLibrary(name: string, ...flags: string[]): Promise<string> {
  const [world, output] = [join(directory, `${name}.s`), join(directory, `${name}.wasm`)];
  const embed = [
    join(root, 'sdk/link/component-type.mjs'),
    join(import.meta.dirname, 'library.wit'),
  ];
  writeFileSync(world, (await runOk(process.execPath, [...embed, 'library'])).stdout);
  const source = join(import.meta.dirname, 'library.cc');
  const options = ['-O1', '-Wall', '-Wextra', '-Werror', '-mexec-model=reactor', ...flags];
  await runOk(drivers.cxx, [...options, source, world, '-o', output]);
  return output;
}

/** Starts a node that ends with the test. */
export function start(t: TestContext, options: SpawnOptions): Node {
  const node = spawn(options);
  t.after(() => (node.kill(), node.exited));
  return node;
}
