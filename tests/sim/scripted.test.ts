/** The control file of compiled workloads, and restarts after an exit status. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatRemarks,
  formatReport,
  readFailureFile,
  simulation,
  type RunResult,
  type SimNodeOptions,
  type SimulationOptions,
} from '../../shim/src/sim/index.ts';
import { buildRace } from './races/build.ts';

const program = await buildRace('../scripted/subject.c', '-O0');
const node = (name: string, ...args: string[]): SimNodeOptions => ({ name, program, args });
const client = (...args: string[]): SimNodeOptions => ({
  ...node('client', ...args),
  workload: true,
});
const servers = ['a', 'b'].map((name) => node(name, 'sleep', '500'));

/** `starts` has the node and the second of each restart. */
async function run(
  nodes: SimNodeOptions[],
  options: Partial<SimulationOptions> = {},
): Promise<RunResult & { starts: string[] }> {
  const starts: string[] = [];
  const sim = await simulation({ nodes, faults: [], ...options });
  const result = await sim.run(1, {
    onevent({ node: name, text, timeMs }) {
      if (text === 'restart') starts.push(`${name} ${(timeMs / 1000).toFixed(1)}`);
    },
  });
  return { ...result, starts };
}

const listed = ({ scriptedFaults = [] }: RunResult): string =>
  scriptedFaults.map(({ node: name, kind }) => `${kind} ${name}`).join(', ');

test('each line takes effect when stdio gets it', async () => {
  const result = await run([
    ...servers,
    client(
      ...['kill a\r\n\n', ' power-off\tb 2000 \n', 'sleep', '1', 'start a\n', 'sleep', '2'],
      ...['partition a . one-way\ndelay a b 5 1\nreset b\nreconnect\nkill b\nheal\n', 'sleep', '1'],
    ),
  ]);
  assert.equal(result.failure, undefined);
  assert.deepEqual(result.starts, ['a 1.0', 'b 2.0', 'b 3.0']);
  assert.equal(
    listed(result),
    'kill a, power b, end a, end b, partition a, delay a, reset b, end a, end a, kill b, end b',
  );
});

test('the header makes valid requests of any strings', async () => {
  const result = await run([...servers, client('header')]);
  assert.equal(result.failure, undefined);
  assert.equal(
    listed(result),
    'kill a, end a, power b, partition a, end a, clock-jump a, end b, end a',
  );
});

test('a program moves its own clock', async () => {
  const { failure } = await run([client('time', 'move-clock . -60000\n', 'time', 'exit', '1')]);
  const [before = 0, after = 0] = failure?.output['client']?.split('\n').map(Number) ?? [];
  assert.equal(before - after, 60);
});

test('a single program crashes itself at a line', async () => {
  const { failure, starts } = await run([
    node('a', 'once', 'power-off . 100\nunreached\n', 'abort'),
  ]);
  assert.deepEqual([failure, starts], [undefined, ['a 0.1']]);
});

test("a run under ext4 has the time limit that it has in ext4's own simulation", async () => {
  const nodes = [node('a', 'crash-once', 'sleep-if-marked')];
  const sim = await simulation({ nodes, faults: [], fileSystem: 'ext4:1' });
  assert((await sim.run(1)).timeMs < 1000);
  const { hash, failure, timeMs } = await sim.run(1, { fileSystem: 'ext4:2' });
  assert(failure === undefined && timeMs > 1_000_000);
  assert.equal(hash, (await run(nodes, { fileSystem: 'ext4:2' })).hash);
});

test('threads, processes and nodes share one history', async () => {
  const reading = (value: string): Promise<RunResult> =>
    run([
      node('a', 'concurrently'),
      client('concurrently', 'sleep', '1', `invoke 1 get k\nok 1 ${value}\n`),
    ]);
  assert.equal((await reading('xxxxxx')).failure, undefined);
  assert.match((await reading('xxxxx')).failure?.message ?? '', /^the history is not linearizable/);
});

test('a verdict gives the client and the times of each operation', async () => {
  const lines = [
    'invoke ann put k v\ninvoke cy put k w\nok ann\n',
    'sleep',
    '7',
    'invoke bob get k\nok bob nil\n',
  ];
  const { message = '' } = (await run([client(...lines)])).failure ?? {};
  assert.match(message, /null \(bob on client, from 7\.0\d+ s to 7\.0\d+ s\)/);
  assert.match(
    message,
    /\(ann on client, from 0\.0\d+ s to .*\(cy on client, from 0\.0\d+ s, no reply\)/s,
  );
});

test('values are equal if their bytes are', async () => {
  for (const [written, read, isEqual] of [
    ['à😀😀😀', String.raw`"\xc3\xa0\ud83d\ude00\u{1f600}\U0001f600"`, true],
    [String.raw`"\xfe"`, String.raw`"\xff"`, false],
    ['"nil"', 'nil', false],
  ] as const) {
    const { failure } = await run([
      client(`invoke 1 put k ${written}\nok 1\ninvoke 1 get k\nok 1 ${read}\n`),
    ]);
    assert.equal(
      failure?.message.split('\n')[0],
      isEqual ? undefined : 'the history is not linearizable',
    );
  }
});

test('an invalid request fails the run, and says why', async () => {
  for (const [reason, ...args] of [
    ['"kíll" is none of kill, power-off', 'kíll a\n'],
    ['expected kill NODE [MS]', 'kill\n'],
    ['no node is named "c"', 'kill c\n'],
    ['add its downtime', 'kill .\n'],
    ['a workload is never killed', 'kill . 1\n'],
    ['no kill or power-off', 'start .\n'],
    ['on both sides', 'partition . client\n'],
    ['not a number', 'move-clock . 5s\n'],
    ['must end with a newline', 'heal'],
    ['must end with a newline', 'heal', 'close', 'abort'],
    ['must end with one', 'invoke 1 get "k\n'],
    ['is not an escape', 'invoke 1 get "\\q"\n'],
    ['has no operation', 'ok 1\n'],
    ['has an operation', 'invoke 1 get k\ninvoke 1 get k\n'],
    ['get needs a result', 'invoke 1 get k\nok 1\n'],
  ] as const) {
    const { message = '' } = (await run([client(...args)])).failure ?? {};
    assert(
      message.startsWith('invalid request: ') && message.includes(reason),
      `${reason}: ${message}`,
    );
  }
});

test('a history without reads, and requests that come only at the exit, count as untested', async () => {
  const { untested } = await run([client('invoke 1 get k', 'sleep', '1', '\n')]);
  assert.match(untested.join(), /flush each line.*no get or cas/);
});

const supervised = (...args: string[]): SimNodeOptions[] => [
  { ...node('a', ...args), restart: 'on-failure' },
  client('sleep', '100'),
];

test('a node is restarted only with its policy and a named status', async () => {
  const nodes = supervised('once', 'exit', '3');
  const result = await (await simulation({ nodes, restartOn: [3] })).search({ seeds: 2 });
  assert.equal(result.finding, undefined);
  assert.match(formatRemarks(result).join(), /a after status 3 \(2 times/);
  assert.match((await run(nodes)).failure?.hint ?? '', /restarted, search with --restart-on 3/);
  const plain = await run([node('a', 'exit', '3')], { restartOn: [3] });
  assert.match(plain.failure?.hint ?? '', /"restart": "on-failure"/);
  const aborted = await run(supervised('once', 'abort'), { restartOn: [1, 134] });
  assert.deepEqual([aborted.failure?.cause, aborted.failure?.hint], ['aborted', undefined]);
  await assert.rejects(run(nodes, { restartOn: [256] }), /from 0 to 255/);
});

test('a node that keeps exiting fails the run, unless it is healthy in between', async () => {
  const options = { faults: [], restartOn: [3] };
  const healthy = await run(supervised('sleep', '11', 'exit', '3'), options);
  assert.deepEqual([healthy.failure, healthy.restarts?.length], [undefined, 8]);
  const sim = await simulation({ nodes: supervised('exit', '3'), ...options });
  const { finding } = await sim.search();
  assert(finding);
  assert.match(formatReport(finding), /(status 3, and restarted.*){5}stays down/s);
  const saved = await readFailureFile(await sim.failureFile(finding.shrunk)).options();
  const { hash, starts } = await run([], saved);
  assert.deepEqual(starts, ['a 0.5', 'a 1.5', 'a 3.5', 'a 7.5', 'a 15.5']);
  assert.equal(hash, finding.shrunk.hash);
});
