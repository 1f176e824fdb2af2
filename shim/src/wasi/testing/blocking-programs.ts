/** One program of each kind that blocks until it is killed. */
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { handler, service } from '../http/testing/programs.ts';
import { cat } from '../p3/testing/commands.ts';
import { compose, makeComponent } from './components.ts';

/** A program, and for a handler the request in which it blocks. */
export interface BlockingProgram {
  readonly name: string;
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly request?: string;
}

/** The address of a word that the commands below set if they run on after their call, in any way. */
export const RAN_ON = 64;

const watched = (call: string): string => `
  (block $caught (try_table (catch_all $caught) ${call}))
  (i32.store (i32.const ${RAN_ON}) (i32.const 1))`;

/** Has the function `$read`, which reads standard input. */
const reader = `
  (import "wasi:cli/stdin@0.2.0" "get-stdin" (func $stdin (result i32)))
  (import "wasi:io/streams@0.2.0" "[method]input-stream.blocking-read"
    (func $blocking-read (param i32 i64 i32)))
  (memory (export "memory") 1)
  (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32) (i32.const 128))
  (func $read (result i32)
    ${watched('(call $blocking-read (call $stdin) (i64.const 1) (i32.const 0))')} (i32.const 0))`;

const RUN = '"wasi:cli/run@0.2.0#run"';

async function assemble(text: string): Promise<Uint8Array<ArrayBuffer>> {
  return new Uint8Array(await parse(`(module ${text})`));
}

/** Commands that read a byte from standard input, and then set {@link RAN_ON} in each memory. */
export async function readingCommands(): Promise<BlockingProgram[]> {
  const imports = ['wasi:cli/stdin', 'wasi:io/streams'];
  const [ask, run] = [['test:parts/ask'], ['wasi:cli/run']];
  const module = await assemble(`${reader} (export ${RUN} (func $read))`);
  const callee = await assemble(`${reader} (export "test:parts/ask@0.1.0#ask" (func $read))`);
  const caller = await assemble(`
    (import "test:parts/ask@0.1.0" "ask" (func $ask (result i32)))
    (memory (export "memory") 1)
    (func (export ${RUN}) (result i32) ${watched('(drop (call $ask))')} (i32.const 0))`);
  const preview1 = await assemble(`
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (data (i32.const 0) "\\80\\00\\00\\00\\01\\00\\00\\00")
    (func (export "_start")
      ${watched('(drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))')})`);
  const parts = [
    { name: 'callee', component: await makeComponent(callee, { imports, exports: ask }) },
    {
      name: 'caller',
      component: await makeComponent(caller, { imports: ask, exports: run }),
      from: { 'test:parts/ask': 'callee' },
    },
  ];
  return [
    { name: 'a preview 1 command', bytes: preview1 },
    { name: 'a core module', bytes: module },
    { name: 'a component', bytes: await makeComponent(module, { imports, exports: run }) },
    { name: 'a composed component', bytes: await compose(parts, 'caller') },
  ];
}

/** Those commands, one for WASI 0.3, and handlers. The one for 0.3 sends a request to `peer:7000`. */
export async function blockingPrograms(): Promise<BlockingProgram[]> {
  const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: victim\r\n\r\n`;
  return [
    ...(await readingCommands()),
    { name: 'a command for WASI 0.3', bytes: await cat() },
    { name: 'a handler for WASI 0.2', bytes: await handler(), request: get('/forever') },
    { name: 'a handler for WASI 0.3', bytes: await service('peer:7000'), request: get('/proxy') },
  ];
}
