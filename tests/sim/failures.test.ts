/** How runs end, and what is refused. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  readFailureFile,
  simulation,
  type FailedRun,
  type SimNodeOptions,
} from '../../shim/src/sim/index.ts';
import { collectGarbage } from '../../shim/src/host/testing/garbage.ts';
import { testProgram } from '../../shim/src/wasi/testing/run-guest.ts';
import { alone, counter, counting, program } from './subjects.ts';

async function failed(nodes: SimNodeOptions[], timeLimitMs = 300_000): Promise<FailedRun> {
  const { failure, ...result } = await (await simulation({ nodes, timeLimitMs })).run(1);
  return { ...result, failure: failure ?? assert.fail('the run has passed') };
}

for (const [command, kind, message] of [
  ['exit', 'status', /^exited with status 1$/],
  ['abort', 'trap', /^trapped: unreachable.*$/],
  ['accept', 'deadlock', /^deadlock: every node waits/],
  ['poll', 'time-limit', /within 300 s of virtual time$/],
] as const) {
  test(`${command} fails as ${kind}, with a source line`, async () => {
    const { failure } = await failed(alone(command));
    assert.equal(failure.kind, kind);
    assert.match(failure.message, message);
    assert.equal(failure.stacks.length, 1);
    assert.match(failure.stacks[0]?.frames ?? '', /at main \(\S*simulated\.cc:\d+:\d+\)$/);
    assert.doesNotMatch(failure.stacks[0]?.frames ?? '', /kernel/);
  });
}

test('a deadlock of threads shows the stack of each', async () => {
  const { failure } = await failed([{ program: testProgram('threads'), args: ['deadlock'] }]);
  assert.equal(failure.kind, 'deadlock');
  const stackOf = (name: RegExp): string | undefined =>
    failure.stacks.find(({ thread = 'main' }) => name.test(thread))?.frames;
  assert.match(stackOf(/^main$/) ?? '', /thread::join/);
  assert.match(stackOf(/worker/) ?? '', /mutex::lock/);
});

test("a server's failure is reported, and not that of the client that it takes along", async () => {
  const nodes = counting('correct').with(0, { name: 'server', program, args: ['abort'] });
  assert.equal((await failed(nodes)).failure.node, 'server');
});

test('a cluster without a workload says how to end it', async () => {
  const nodes = counting('correct').map((node) => ({ ...node, workload: false }));
  assert.match(
    (await failed(nodes)).failure.message,
    /waits for server\. Mark .* "workload": true/,
  );
});

test('a node that never starts says which port it waits for', async () => {
  const nodes = [counter('correct'), { name: 'late', program, waitFor: ['server:9'] }];
  const { failure } = await failed(nodes);
  assert.match(failure.message, /late has not started, because nothing listens on server:9$/);
});

test('by default, a program may sleep for a day', async () => {
  const { failure, timeMs } = await (await simulation({ nodes: alone('sleep') })).run(1);
  assert.equal(failure, undefined);
  assert.equal(Math.floor(timeMs / 1000), 86_400);
});

test('a run that passes its limit within the last step fails', async () => {
  const { failure } = await failed(alone('busy', '100000', '0'), 50);
  assert.equal(failure.kind, 'time-limit');
});

test('by default, a program may read the clock millions of times', async () => {
  const sim = await simulation({ nodes: alone('busy', '2500000', '1') });
  const { failure, timeMs } = await sim.run(1);
  assert.equal(failure, undefined);
  assert(timeMs > 600_000);
});

test('clocks and random bytes come from the seed, and nothing from the engine', async (t) => {
  const ring = { program: testProgram('ring'), files: { '/file': 'text' } };
  const sim = await simulation({
    nodes: [
      { ...ring, name: 'server', args: ['serve', '7', '4'] },
      { ...ring, args: ['join', 'server', '7', '4', '10'], waitFor: ['server:7'] },
      ...alone('clocks'),
    ],
  });
  for (const [object, names] of [
    [globalThis, ['setTimeout', 'setInterval', 'setImmediate']],
    [Date, ['now']],
    [performance, ['now']],
    [Math, ['random']],
    [crypto, ['getRandomValues', 'randomUUID']],
  ] as const) {
    for (const name of names) {
      t.mock.method(object as unknown as Record<string, () => void>, name, () => assert.fail(name));
    }
  }
  const printed = async (seed: number): Promise<string> => {
    let text = '';
    const { failure } = await sim.run(seed, {
      onevent: ({ node, type, bytes }) => {
        if (node === 'alone' && type === 'stdout') text += Buffer.from(bytes ?? []).toString();
      },
    });
    assert.equal(failure, undefined);
    return text;
  };
  const [first, other] = [await printed(1), await printed(2)];
  assert.equal(await printed(1), first);
  const words = first.split(' ');
  assert.equal(words.filter((word) => !other.includes(word)).length, 3);
});

test('runs leave no memory of a program behind', async (t) => {
  const memories: WeakRef<object>[] = [];
  const { instantiate } = WebAssembly;
  // Not a mock, which would keep the results.
  WebAssembly.instantiate = (async (module: WebAssembly.Module, imports: WebAssembly.Imports) => {
    const instance = await instantiate(module, imports);
    const { memory } = instance.exports;
    if (memory instanceof WebAssembly.Memory) memories.push(new WeakRef(memory));
    return instance;
  }) as typeof instantiate;
  t.after(() => (WebAssembly.instantiate = instantiate));
  const sim = await simulation({ nodes: counting('correct'), faults: ['kill', 'network'] });
  await sim.check({ seeds: 10 });
  await new Promise(setImmediate);
  collectGarbage();
  assert(memories.length > 22);
  assert.equal(memories.filter((memory) => memory.deref()).length, 0);
});

test('what cannot be deterministic is refused by name', async () => {
  for (const [name, option] of [
    ['"connect"', { connect: ['db.example:5432'] }],
    ['"gateway"', { gateway: 'wss://gateway.example/token/' }],
    ['"carrier"', { carrier: 'wss://nats.example' }],
    ['/data ("bind")', { mounts: [{ path: '/data', directory: '.' }] }],
  ] as const) {
    await assert.rejects(
      simulation({ nodes: [{ name: 'db', program, ...(option as object) }] }),
      ({ message }: Error) =>
        message.startsWith('the node "db" cannot be deterministic') && message.includes(name),
    );
  }
});

test('invalid options name what is wrong', async () => {
  const nodes = alone('clocks');
  for (const [options, message] of [
    [{ nodes: [] }, /at least one node/],
    [{ nodes, faults: ['fire'] }, /faults\[0\]: expected one of threads, network/],
    [{ nodes, seeds: 3 }, /seeds: unknown option/],
    [{ nodes, timeLimitMs: 0 }, /timeLimitMs: expected a positive number/],
    [{ nodes, watchdogMs: '1' }, /watchdogMs: expected a positive number/],
    [{ nodes: [...nodes, ...nodes] }, /two nodes are named "alone"/],
    [{ nodes: [{}] }, /nodes\[0\]\.program: expected/],
    [{ nodes: [{ program, arguments: [] }] }, /nodes\[0\]\.arguments: unknown option/],
    [{ nodes: [{ program: 'no such.wasm' }] }, /cannot read no such\.wasm/],
    [{ nodes: [{ program: Uint8Array.of(1) }] }, /not a WebAssembly binary/],
    [{ nodes: [{ program, waitFor: ['db:1'] }] }, /waits for "db", and no node has that name/],
  ] as const) {
    await assert.rejects(simulation(options as never), message);
  }
  await assert.rejects((await simulation({ nodes })).run(1.5), /a seed is a non-negative integer/);
});

test('a failure file replays its run, and insists on the programs that it names', async () => {
  const nodes = counting('forgets').map((node) => ({ ...node, files: { '/dir/': '', '/a': 'é' } }));
  const sim = await simulation({ nodes, faults: ['kill'] });
  const { shrunk } = (await sim.search()).finding ?? assert.fail();
  const replay = async (text: string, supplied?: Uint8Array[]): Promise<unknown> => {
    const file = readFailureFile(text);
    return (await simulation(await file.options(supplied))).run(file.seed, { faults: file.faults });
  };
  const whole = await sim.failureFile(shrunk);
  assert.deepEqual(await replay(whole), shrunk);
  const bare = await sim.failureFile(shrunk, { embed: false });
  assert(bare.length < 3000);
  assert.deepEqual(
    readFailureFile(bare).missing.map(({ name }) => name),
    ['program', '/a'],
  );
  const text = new TextEncoder().encode('é');
  assert.deepEqual(await replay(bare, [text, program]), shrunk);
  await assert.rejects(replay(bare, [text, testProgram('ring')]), /needs program with the SHA-256/);
  assert.throws(() => readFailureFile(whole.replace('"version": 5', '"version": 6')), /update/);
  assert.throws(() => readFailureFile(whole.slice(0, 999)), /damaged/);
});

test('disks start with their archives and files, which survive a power loss', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-sim-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'packed'), 'from tar');
  const tar = execFileSync('tar', ['-czf', '-', '-C', directory, 'packed']);
  const node = {
    ...counter('correct'),
    mounts: [{ path: '/tmp' }, { path: '/data', disk: 'data' }, { path: '/usr', archive: tar }],
    unpack: { '/data/old': tar },
    files: { '/tmp/given': 'given' },
  };
  const sim = await simulation({
    nodes: [node],
    async workload(world) {
      await world.waitForListener('server', 7);
      world.faults.powerOff('server')();
      await world.waitForListener('server', 7);
    },
  });
  const texts: string[] = [];
  await sim.run(1, {
    async onstop(read) {
      for (const path of ['/data/old/packed', '/usr/packed', '/tmp/given']) {
        texts.push(Buffer.from((await read('server', path))?.[0]?.[1] ?? []).toString());
      }
    },
  });
  assert.deepEqual(texts, ['from tar', 'from tar', 'given']);
});
