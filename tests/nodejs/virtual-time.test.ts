/** Real nodes in one thread on another host. They must take nothing from the engine's globals. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { MemoryStore, openDisk } from '../../shim/src/disk/index.ts';
import { MemoryCarrier } from '../../shim/src/net/carrier/memory.ts';
import { waitForListener } from '../../shim/src/net/directory/wait-for-listener.ts';
import { Stack } from '../../shim/src/net/stack.ts';
import { loadProgram } from '../../shim/src/wasi/program.ts';
import { testProgram } from '../../shim/src/wasi/testing/run-guest.ts';
import { Mounts } from '../../shim/src/worker/mounts.ts';
import { startNode } from '../../shim/src/worker/run-node.ts';
import { PostedOutput, ReceivedInput } from '../../shim/src/worker/streams.ts';
import { VirtualWorld } from './virtual-world.ts';

const HOUR_MS = 3_600_000;

/** Sleeps for an hour, and writes 16 random bytes. */
const sleeper = new Uint8Array(
  await parse(`(module
    (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "random_get" (func $random (param i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (func (export "_start")
      (i32.store (i32.const 16) (i32.const 1))
      (i64.store (i32.const 24) (i64.const ${HOUR_MS}000000))
      (drop (call $poll (i32.const 0) (i32.const 64) (i32.const 1) (i32.const 128)))
      (drop (call $random (i32.const 256) (i32.const 16)))
      (i64.store (i32.const 0) (i64.const 0x1000000100))
      (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))))`),
);
const ring = testProgram('ring');

/** Runs a server and a client with threads, and the sleeper. Returns their output and traced calls. */
async function simulate(seed: number): Promise<{ log: string[]; elapsedMs: number }> {
  const world = new VirtualWorld(seed);
  const clock = world.host();
  const carrier = new MemoryCarrier(clock);
  const log: string[] = [];
  const run = async (name: string, bytes: typeof ring, ...args: string[]): Promise<void> => {
    const host = world.host();
    const write = (line: string): void => void log.push(`${clock.now()} ${name}: ${line}`);
    const output = new PostedOutput((text) => write(Buffer.from(text).toString('latin1')), 1 << 20);
    const { outcome } = await startNode(host, () => ({
      program: loadProgram(host, bytes),
      mounts: openDisk(host, new MemoryStore()).then(
        (disk) => new Mounts([{ path: '/', disk, readOnly: false }]),
      ),
      stack: Stack.create({ host, network: 'test', name, carrier, locks: host.locks() }),
      cli: {
        ...{ args: [name, ...args], env: [], cwd: '/', stdout: output, stderr: output },
        stdin: new ReceivedInput(() => undefined, 1),
        terminals: { stdin: false, stdout: false, stderr: false },
      },
      files: { '/written-back': bytes.subarray(0, 100) },
      outputs: [],
      trace: { packages: [], clock: host, write },
      onstarted: () => undefined,
    })).ended;
    assert.deepEqual(outcome, { reason: 'exit', status: 0 }, name);
  };
  const listener = { host: 'server', port: 7, domain: 'test', clock, locks: clock.locks() };
  await world.run(
    Promise.all([
      run('server', ring, 'serve', '7', '4'),
      waitForListener('test', listener).then(() =>
        run('client', ring, 'join', 'server', '7', '4', '10'),
      ),
      run('sleeper', sleeper),
    ]),
  );
  return { log, elapsedMs: clock.now() };
}

test('three nodes in one thread repeat their run from a seed, in virtual time', async (t) => {
  const poison = (object: object, ...names: string[]): void => {
    for (const name of names) {
      t.mock.method(object as Record<string, () => void>, name, () =>
        assert.fail(`${name} was used`),
      );
    }
  };
  poison(globalThis, 'setTimeout', 'setInterval', 'setImmediate');
  poison(Date, 'now');
  poison(performance, 'now');
  poison(Math, 'random');
  poison(crypto, 'getRandomValues', 'randomUUID');
  poison(WebAssembly, 'compile', 'instantiate');

  const first = await simulate(1);
  assert.ok(first.elapsedMs > HOUR_MS && first.elapsedMs < HOUR_MS + 1000, `${first.elapsedMs} ms`);
  assert.ok(first.log.filter((line) => line.includes('client: [')).length > 40);
  assert.notDeepEqual(await simulate(2), first);
  assert.deepEqual(await simulate(1), first);
});
