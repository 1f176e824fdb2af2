import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { componentNew } from '@bytecodealliance/jco-transpile/wasm-tools';
import { MemoryStore, openDisk } from '../disk/index.ts';
import { testHost } from '../host/testing/hosts.ts';
import { MemoryCarrier } from '../net/carrier/memory.ts';
import { MemoryLocks } from '../host/locks.ts';
import { Stack } from '../net/stack.ts';
import { adapt, needsAdapting } from './adapt.ts';
import { createFilesystem } from './filesystem.ts';
import { ProgramError, type AdaptedProgram } from './program.ts';
import { createSockets } from './sockets.ts';
import {
  composedCommand,
  loadPreview1Adapter,
  preview1Command,
  storedCommand,
  transpile,
} from './testing/programs.ts';
import { runGuest, testProgram } from './testing/run-guest.ts';

test('a preview 1 command writes and ends with 0', async () => {
  const program = await adapt(await preview1Command('hello'), loadPreview1Adapter);
  const { stdout, outcome } = await runGuest(program);
  assert.equal(stdout, 'hello');
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });
});

for (const status of [0, 1, 42, 255]) {
  test(`proc_exit(${status}) of a preview 1 command is its status`, async () => {
    const program = await adapt(await preview1Command('x', status), loadPreview1Adapter);
    const { stdout, outcome } = await runGuest(program);
    assert.equal(stdout, 'x');
    assert.deepEqual(outcome, { kind: 'exit', status });
  });
}

test('a component with the adapter inside keeps the status of proc_exit', async () => {
  const adapter = await loadPreview1Adapter();
  const component = await componentNew(await preview1Command('inside', 42), [
    ['wasi_snapshot_preview1', adapter],
  ]);
  const binary = new Uint8Array(component);
  assert.equal(needsAdapting(binary), false);
  const unused = (): Promise<never> => Promise.reject(new Error('the adapter is inside already'));
  for (const program of [binary, await adapt(binary, unused)]) {
    const { stdout, outcome } = await runGuest(program);
    assert.equal(stdout, 'inside');
    assert.deepEqual(outcome, { kind: 'exit', status: 42 });
  }
});

test('an adapted program survives a structured clone and runs twice', async () => {
  const program = structuredClone(await adapt(await preview1Command('again'), loadPreview1Adapter));
  assert.equal((await runGuest(program)).stdout, 'again');
  assert.equal((await runGuest(program)).stdout, 'again');
});

test('no program gets JavaScript of its own', async () => {
  for (const binary of [await preview1Command('x'), await composedCommand()]) {
    assert.equal((await adapt(binary, loadPreview1Adapter)).glue, '');
  }
});

test("programs that were adapted and stored with jco's JavaScript run", async () => {
  const inside = await componentNew(await preview1Command('stored', 42), [
    ['wasi_snapshot_preview1', await loadPreview1Adapter()],
  ]);
  const command = await runGuest(structuredClone(await transpile(new Uint8Array(inside))));
  assert.deepEqual([command.stdout, command.outcome], ['stored', { kind: 'exit', status: 42 }]);
  const composed = await runGuest(await storedCommand());
  assert.deepEqual(composed.outcome, { kind: 'exit', status: 1 });
});

test('what is no program is refused', async () => {
  await assert.rejects(adapt(new Uint8Array([1, 2, 3]), loadPreview1Adapter), ProgramError);
});

test('a plain component prints the same adapted as straight', async () => {
  const binary = testProgram('echo');
  const straight = await runGuest(binary, { stdin: 'unchanged' });
  const adapted = await runGuest(await adapt(binary), { stdin: 'unchanged' });
  assert.equal(straight.stdout, 'unchanged');
  assert.deepEqual(adapted, straight);
});

test('a program with files does the same on its disk, adapted as straight', async () => {
  const binary = testProgram('records');
  const twice = async (program: Uint8Array<ArrayBuffer> | AdaptedProgram): Promise<string[]> => {
    const disk = await openDisk(testHost, new MemoryStore());
    const filesystem = createFilesystem({ host: testHost, mounts: [{ path: '/', disk }] });
    const runs = [
      await runGuest(program, { filesystem, args: ['append', '/log', '2'] }),
      await runGuest(program, { filesystem, args: ['check', '/log'] }),
    ];
    await disk.close();
    return runs.map(({ stdout, stderr, outcome }) => {
      assert.deepEqual([outcome, stderr], [{ kind: 'exit', status: 0 }, '']);
      return stdout;
    });
  };
  const straight = await twice(binary);
  assert.equal(straight[1], 'intact 2\n');
  assert.deepEqual(await twice(await adapt(binary, loadPreview1Adapter)), straight);
});

test('a program with sockets serves adapted and calls straight, and the other way round', async () => {
  const straight = testProgram('peer');
  const adapted = await adapt(straight, loadPreview1Adapter);
  const carrier = new MemoryCarrier(testHost);
  const locks = new MemoryLocks(testHost);
  for (const [server, client] of [
    [adapted, straight],
    [straight, adapted],
  ] as const) {
    const join = (name: string): Promise<Stack> =>
      Stack.create({ host: testHost, network: 'test', name, carrier, locks: locks.holder() });
    const [serverStack, clientStack] = [await join('server'), await join('client')];
    const serving = runGuest(server, {
      args: ['serve', '7000', '1'],
      sockets: createSockets(serverStack),
    });
    // The directory tells of nothing by itself.
    while (serverStack.inspect().listeners.length === 0) await setImmediate();
    const called = await runGuest(client, {
      args: ['call', 'server', '7000', '10'],
      sockets: createSockets(clientStack),
    });
    assert.equal(called.stdout, 'sent 10, back 10\n');
    assert.deepEqual((await serving).outcome, { kind: 'exit', status: 0 });
    await Promise.all([serverStack.close('exit'), clientStack.close('exit')]);
  }
});
