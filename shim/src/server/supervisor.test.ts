/** The supervisor on a manual clock, with runs that start and end when the test says so. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { ManualHost } from '../host/testing/hosts.ts';
import { ServerSlot, type ExitStatus, type Node, type SpawnOptions } from '../nodejs/index.ts';
import type { Recipe } from './recipe.ts';
import { Storage } from './storage.ts';
import { Supervisor } from './supervisor.ts';

const IP = '10.0.0.7';
const recipe: Recipe = { title: 'Job', shutdown: 'SIGTERM', url: () => '' };

/** Its programs ignore every signal but SIGKILL. */
class ScriptedSlot extends ServerSlot {
  readonly addresses: (string | undefined)[] = [];
  readonly signals: string[] = [];
  hangs = false;
  begin: () => void = () => assert.fail('nothing runs');
  exit: (status: number) => void = () => assert.fail('nothing runs');

  override spawn({ ip }: SpawnOptions): Node {
    const started = Promise.withResolvers<{ name: string; ip: string }>();
    const exited = Promise.withResolvers<ExitStatus>();
    this.addresses.push(ip);
    this.exit = (status) => {
      exited.resolve({ status, reason: status === 137 ? 'killed' : 'exit', outputs: {} });
      started.reject(new Error('it has ended'));
    };
    this.begin = () => started.resolve({ name: 'job', ip: IP });
    if (!this.hangs) this.begin();
    const node: Partial<Node> = {
      ...{ started: started.promise, exited: exited.promise, stdin: new WritableStream() },
      ...{ stdout: new Blob(['last words']).stream(), stderr: new Blob().stream() },
      kill: (signal = 'SIGKILL') => {
        this.signals.push(signal);
        if (signal === 'SIGKILL') this.exit(137);
      },
    };
    return node as Node;
  }
}

function supervised() {
  const [host, slot, options] = [new ManualHost(), new ScriptedSlot(), { disk: 'data' }];
  const supervisor = new Supervisor(options, slot, host);
  return {
    ...{ supervisor, slot },
    start: () => supervisor.start(recipe, { program: 'job.wasm' }, new Storage(options)),
    pass: async (ms: number) => {
      await settle();
      await host.advance(ms, settle);
    },
  };
}

test('a start may take two minutes', async () => {
  const { supervisor, slot, start, pass } = supervised();
  slot.hangs = true;
  const failed = assert.rejects(start(), { code: 'ETIMEDOUT' });
  await pass(119_999);
  assert.equal(supervisor.isOver, false);
  await pass(1);
  assert.equal(supervisor.isOver, true);
  await failed;
});

test('a start fails if its last step ends between the kill and the exit', async () => {
  const { slot, start, pass } = supervised();
  slot.hangs = true;
  const failed = assert.rejects(start(), { code: 'ETIMEDOUT' });
  const { exit } = slot;
  slot.exit = slot.begin;
  await pass(120_000);
  exit(137);
  await failed;
});

test('an exit during the start is an error with a code, a summary and the output', async () => {
  const { slot, start } = supervised();
  slot.hangs = true;
  const starting = start();
  slot.exit(3);
  const summary = 'Job could not start: it exited with status 3';
  await assert.rejects(starting, { code: 'ERR_SERVER_START', summary, message: /\nlast words$/ });
  await assert.rejects(start(), { code: 'ERR_SERVER_ENDED' });
});

test('a shutdown has two minutes of its own, and then the server is killed', async () => {
  const { supervisor, slot, start, pass } = supervised();
  await start();
  await pass(100_000);
  const failed = assert.rejects(supervisor.stop(), { code: 'ETIMEDOUT' });
  await pass(119_999);
  assert.deepEqual(slot.signals, ['SIGTERM']);
  await pass(1);
  await failed;
});

test('a failure during the shutdown is reported', async () => {
  const { supervisor, slot, start } = supervised();
  await start();
  const stopping = supervisor.stop();
  slot.exit(1);
  await assert.rejects(stopping, { code: 'ERR_SERVER_SHUTDOWN' });
});

test('a restart keeps the address, and only the last run ends the server', async () => {
  const { supervisor, slot, start } = supervised();
  await start();
  await supervisor.restart(async () => {
    slot.exit(1);
    await settle();
    await start();
  });
  assert.deepEqual(slot.addresses, [undefined, IP]);
  slot.exit(2);
  assert.equal((await supervisor.exited).status, 2);
});

test('a program that exits on a full disk waits for a restart, until it gets a signal', async () => {
  const { supervisor, slot, start, pass } = supervised();
  await start();
  supervisor.isDiskFull = true;
  slot.exit(1);
  await pass(1_000_000);
  assert.equal(supervisor.isOver, false);
  supervisor.kill('SIGTERM');
  assert.equal((await supervisor.exited).status, 1);
});

test('work that times out leaves the server running', async () => {
  const { supervisor, start, pass } = supervised();
  await start();
  const work = supervisor.inTime('the snapshot', new Promise(() => undefined));
  await Promise.all([assert.rejects(work, { code: 'ETIMEDOUT' }), pass(120_000)]);
  assert.equal(supervisor.isOver, false);
});
