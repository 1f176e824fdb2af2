/** Makes components with interfaces of their own. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, type TestContext } from 'node:test';
import { componentEmbed, componentNew, parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { spawn, type Node, type SpawnOptions } from 'backtab';
import { flatten } from '../../../shim/src/abi/canonical.ts';
import { coreType } from '../../../shim/src/abi/component-call.ts';
import { linkComponent } from '../../../shim/src/abi/link.ts';
import { drivers, root, runOk } from '../../support/sdk.ts';

export const directory = mkdtempSync(join(tmpdir(), 'backtab-interfaces-'));
after(() => rmSync(directory, { recursive: true }));

/** A component of a world and a core module. Without a module, its functions trap. */
export async function component(witSource: string, wat?: string): Promise<Uint8Array> {
  const core = wat === undefined ? { dummy: true } : { binary: await parse(wat) };
  return componentNew(await componentEmbed({ witSource, ...core }));
}

/**
 * Each export `pass` hands its core arguments to the import of that name, and returns the result. `put` keeps a
 * list and `get` returns it, so that one host can read what the other has written into `memory`.
 */
export async function echoing(definitions: string[], signatures: string[][]): Promise<Uint8Array> {
  const each = (line: (i: number, types: string[]) => string): string =>
    signatures.map((types, i) => line(i, types)).join('\n');
  const passes = each((i, [result, ...params]) => {
    return `pass${i}: func(${params.map((type, n) => `p${n}: ${type}`).join()}) -> ${result};`;
  });
  const lists = each(
    (i, [type]) => `put${i}: func(v: list<${type}>); get${i}: func() -> list<${type}>;`,
  );
  const wit = `package test:mine;
    interface page { ${definitions.join('\n')} ${passes} }
    interface api { ${definitions.join('\n')} ${passes} ${lists}
      memory: func() -> list<u8>; load: func(bytes: list<u8>); }
    world w { import page; export api; }`;
  const { imports } = linkComponent(new Uint8Array(await component(wit))).own;
  const typeOf = (i: number) => imports.get(`test:mine/page#pass${i}`) ?? assert.fail();
  const declarations = each((i) => {
    const { params, results } = coreType(typeOf(i));
    return `(import "test:mine/page" "pass${i}" (func $pass${i} (param ${params.join(' ')}) (result ${results.join(' ')})))`;
  });
  const functions = each((i) => {
    const { params: all, results } = coreType(typeOf(i));
    const isInMemory = flatten(typeOf(i).result ?? assert.fail()).length > 1;
    const params = isInMemory ? all.slice(0, -1) : all;
    const area = isInMemory ? 'i32.const 64' : '';
    return `(func (export "test:mine/api#pass${i}") (param ${params.join(' ')}) (result ${results[0] ?? 'i32'})
        ${params.map((_, n) => `local.get ${n}`).join(' ')} ${area} call $pass${i} ${area})
      (export "test:mine/api#put${i}" (func $put)) (export "test:mine/api#get${i}" (func $get))`;
  });
  return component(
    wit,
    `(module ${declarations} (memory (export "memory") 512)
      (global $top (mut i32) (i32.const 8192))
      (func (export "cabi_realloc") (param $old i32) (param $had i32) (param i32) (param $size i32) (result i32)
        (memory.copy (global.get $top) (local.get $old) (local.get $had))
        (global.get $top)
        (global.set $top (i32.and (i32.add (global.get $top) (i32.add (local.get $size) (i32.const 7))) (i32.const -8))))
      (func $put (param i32 i32) (i32.store (i32.const 8) (local.get 0)) (i32.store (i32.const 12) (local.get 1)))
      (func $get (result i32) i32.const 8)
      (func (export "test:mine/api#memory") (result i32)
        (i32.store (i32.const 16) (i32.const 0)) (i32.store (i32.const 20) (global.get $top))
        (global.set $top (i32.const 8192)) i32.const 16)
      (func (export "test:mine/api#load") (param i32 i32)
        (memory.copy (i32.const 0) (local.get 0) (local.get 1)) (global.set $top (i32.const 8192)))
      ${functions})`,
  );
}

export const libraryWit = readFileSync(join(import.meta.dirname, 'library.wit'), 'utf8');

/** Makes the object file that gives a component a world of a WIT file, whose path is relative to this folder. */
export async function worldObject(name: string, wit: string, world: string): Promise<string> {
  const [source, object] = [join(directory, `${name}.s`), join(directory, `${name}.o`)];
  const embed = [
    join(root, 'sdk/link/component-type.mjs'),
    resolve(import.meta.dirname, wit),
    world,
  ];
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
