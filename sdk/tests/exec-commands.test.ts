/** `exec` of WASI commands that the driver has not linked. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { spawn } from 'backtab';
import { cat } from '../../shim/src/wasi/p3/testing/commands.ts';
import { watCommand } from '../../shim/src/wasi/testing/wat.ts';
import { drivers, programs, runOk, temporaryDirectory } from './support.ts';

/** Copies one read of standard input to standard output, and exits with 7. */
const preview1 = `(module
  (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
  (memory (export "memory") 1)
  (data (i32.const 0) "\\40\\00\\00\\00\\40")
  (func (export "_start")
    (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 4)))
    (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
    (call $exit (i32.const 7))))`;

test('exec starts each kind of WASI command', async (t) => {
  const program = join(temporaryDirectory(t), 'launcher.wasm');
  await runOk(drivers.cc, [join(programs, 'launcher.c'), '-o', program]);
  const run = async (command: Uint8Array, env: Record<string, string> = {}): Promise<string> => {
    const node = spawn({ program, args: ['./command'], env, files: { '/work/command': command } });
    const [stdout] = await Promise.all([text(node.stdout), text(node.stderr), node.exited]);
    return stdout;
  };
  const module = new Uint8Array(await parse(preview1));
  assert.equal(await run(module), 'hello\nexit 7\n');
  assert.equal(await run(module, { KILL: '1' }), 'signal 15\n');
  assert.equal(await run(await cat()), 'hello\nexit 0\n');
  assert.equal(await run(await watCommand({ body: 'unreachable' })), 'signal 6\n');
  assert.equal(await run(new Uint8Array(await parse('(module)'))), 'exit 127\n');
});
