/** Small programs that are not plain components, for tests. */
import { readFile } from 'node:fs/promises';
import { preview1AdapterCommandPath } from '@bytecodealliance/jco';
import { $init, generate } from '@bytecodealliance/jco-transpile/component';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import type { AdaptedProgram } from '../program.ts';
import { compose, makeComponent } from './components.ts';

/** jco's adapter, which components of other toolchains have inside. */
export const loadPreview1Adapter = async (): Promise<Uint8Array> =>
  new Uint8Array(await readFile(preview1AdapterCommandPath()));

/** A preview 1 command that writes `text` and calls proc_exit, if `status` is given. */
export async function preview1Command(
  text: string,
  status?: number,
): Promise<Uint8Array<ArrayBuffer>> {
  const exit = status === undefined ? '' : `(call $exit (i32.const ${status}))`;
  return new Uint8Array(
    await parse(`(module
      (import "wasi_snapshot_preview1" "fd_write"
        (func $write (param i32 i32 i32 i32) (result i32)))
      (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
      (memory (export "memory") 1)
      (data (i32.const 100) "${text}")
      (func (export "_start")
        (i32.store (i32.const 0) (i32.const 100))
        (i32.store (i32.const 4) (i32.const ${text.length}))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
        ${exit}))`),
  );
}

/** A command composed of two components: it asks the other how to end, which says that it fails. */
export async function composedCommand(): Promise<Uint8Array<ArrayBuffer>> {
  const answer = await parse(`(module
    (func (export "test:parts/ask@0.1.0#ask") (result i32) (i32.const 1)))`);
  const command = await parse(`(module
    (import "test:parts/ask@0.1.0" "ask" (func $ask (result i32)))
    (func (export "wasi:cli/run@0.2.0#run") (result i32) (call $ask)))`);
  const [ask, run] = [['test:parts/ask'], ['wasi:cli/run']];
  return await compose(
    [
      { name: 'answer', component: await makeComponent(answer, { exports: ask }) },
      {
        name: 'command',
        component: await makeComponent(command, { imports: ask, exports: run }),
        from: { 'test:parts/ask': 'answer' },
      },
    ],
    'command',
  );
}

/** Takes a component apart as `adapt` did in the first release, whose results are stored here and there. */
export async function transpile(component: Uint8Array): Promise<AdaptedProgram> {
  await $init;
  const { files } = generate(component, {
    name: 'program',
    instantiation: { tag: 'async' },
    noTypescript: true,
    noNodejsCompat: true,
    bindgenEnableWasmExnref: true,
  });
  const [, glue] = files.find(([name]) => name.endsWith('.js')) ?? [];
  const modules = files
    .filter(([name]) => name.endsWith('.wasm'))
    .map(([name, contents]) => [name, new Uint8Array(contents)] as const);
  return {
    kind: 'adapted',
    glue: new TextDecoder().decode(glue),
    modules: Object.fromEntries(modules),
  };
}

/**
 * A command that fails, composed and stored by the first release. Its components do not call each
 * other: that release could not run such programs.
 */
export async function storedCommand(): Promise<AdaptedProgram> {
  const module = await parse(`(module
    (func (export "wasi:cli/run@0.2.0#run") (result i32) (i32.const 1)))`);
  const component = await makeComponent(module, { exports: ['wasi:cli/run'] });
  return await transpile(await compose([{ name: 'command', component }], 'command'));
}
