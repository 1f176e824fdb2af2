import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  FaultyStore,
  MemoryMedium,
  MemoryStore,
  openDisk,
  writeFile,
  type Disk,
} from '../disk/index.ts';
import { testHost } from '../host/testing/hosts.ts';
import { RealHost } from '../host/real-host.ts';
import { Stack } from '../net/stack.ts';
import { Outside } from '../wasi/outside.ts';
import { loadProgram, type Program } from '../wasi/program.ts';
import { watCommand } from '../wasi/testing/wat.ts';
import { Mounts } from './mounts.ts';
import { startNode, type NodeResult } from './run-node.ts';
import { PostedOutput, ReceivedInput } from './streams.ts';

/** Runs a node whose parts are as given, in memory; collects what is written to standard error. */
async function run(
  program: Promise<Program>,
  medium: MemoryMedium,
  disk: Promise<Disk> = openDisk(testHost, new MemoryStore(medium)),
  outside = new Outside(testHost, () => undefined),
): Promise<NodeResult & { stderr: string }> {
  let stderr = '';
  const output = (take: (bytes: Uint8Array) => void): PostedOutput => new PostedOutput(take, 65536);
  const result = await startNode(new RealHost(), () => ({
    program,
    mounts: disk.then((root) => new Mounts([{ path: '/', disk: root, readOnly: false }])),
    stack: Promise.resolve(Stack.loopback(testHost)),
    cli: {
      args: ['program'],
      env: [],
      cwd: '/',
      stdin: new ReceivedInput(() => undefined, 65536),
      stdout: output(() => undefined),
      stderr: output((bytes) => (stderr += new TextDecoder().decode(bytes))),
      terminals: { stdin: false, stdout: false, stderr: false },
    },
    outside,
    files: {},
    outputs: ['/kept'],
    trace: undefined,
    onstarted: () => undefined,
  })).ended;
  return { ...result, stderr };
}

async function mediumWithFile(): Promise<MemoryMedium> {
  const medium = new MemoryMedium();
  const disk = await openDisk(testHost, new MemoryStore(medium));
  await writeFile(disk, '/kept', Uint8Array.of(1, 2, 3));
  await disk.close();
  return medium;
}

const idle = async (): Promise<Program> => loadProgram(testHost, await watCommand({ body: '' }));

test('a program ends, its files come back, its disk is given up', async () => {
  const medium = await mediumWithFile();
  const { outcome, outputs, stderr } = await run(idle(), medium);
  assert.deepEqual(outcome, { reason: 'exit', status: 0 });
  assert.deepEqual(outputs, [['/kept', Uint8Array.of(1, 2, 3)]]);
  assert.equal(stderr, '');
  assert.equal(medium.owned, false);
});

test('no signal is fatal while the disks of an ended program are written back', async () => {
  const medium = await mediumWithFile();
  const reports: [signals: number, hasDisk: boolean][] = [];
  const outside = new Outside(
    testHost,
    () => undefined,
    (signals) => reports.push([signals, medium.owned]),
  );
  await run(idle(), medium, undefined, outside);
  assert.deepEqual(reports, [[0x7f_ff_ff_ff, true]]);
});

test('a program that cannot be loaded is an error, and the disk is given up', async () => {
  const medium = await mediumWithFile();
  const { outcome } = await run(Promise.reject(new Error('it is not there')), medium);
  assert.deepEqual(outcome, { reason: 'error', message: 'it is not there' });
  assert.equal(medium.owned, false);
});

test('a disk in use is an error with its errno name', async () => {
  const medium = await mediumWithFile();
  const owner = await openDisk(testHost, new MemoryStore(medium));
  const { outcome } = await run(idle(), medium);
  assert.equal(outcome.reason === 'error' && outcome.code, 'EBUSY');
  await owner.close();
});

test('what cannot be written back at the end is an error, not the status of the program', async () => {
  for (const [faults, code] of [
    [{ capacity: 10_000 }, 'ENOSPC'],
    [{ commitError: 1 }, 'EIO'],
  ] as const) {
    const medium = await mediumWithFile();
    const store = new FaultyStore(testHost, new MemoryStore(medium));
    const disk = await openDisk(testHost, store);
    store.inject(faults);
    await writeFile(disk, '/lost', new Uint8Array(100_000));
    const { outcome } = await run(idle(), medium, Promise.resolve(disk));
    assert.equal(outcome.reason === 'error' && outcome.code, code);
    assert.equal(medium.owned, false);
  }
});

test('a damaged disk is said on standard error before the program starts', async () => {
  const medium = await mediumWithFile();
  const [record] = medium.read('journal', undefined);
  assert.ok(record);
  record.value[record.value.length - 1] = (record.value.at(-1) ?? 0) ^ 1;
  medium.apply([{ kind: 'put', table: 'journal', ...record }]);
  const { outcome, stderr } = await run(idle(), medium);
  assert.match(stderr, /^backtab: disk "memory" is damaged .* read-only; save .*\n$/);
  assert.equal(outcome.reason, 'exit');
});
