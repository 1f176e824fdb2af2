/** A C++ library on the kernel, called from JavaScript. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ComponentError, openDisk, setDiskDirectory, type SpawnOptions } from 'backtab/node';
import { exchange } from '../../nodejs/support.ts';
import { until } from '../../support/until.ts';
import { buildLibrary, directory, start } from './support.ts';

setDiskDirectory(join(directory, 'disks'));
const [program, withMain] = await Promise.all([
  buildLibrary('library'),
  buildLibrary('server', '-DWITH_MAIN'),
]);

async function open(t: TestContext, given: object = {}, options: Partial<SpawnOptions> = {}) {
  const disposed: string[] = [];
  class Label {
    readonly #text: string;
    constructor(words: string) {
      this.#text = words;
    }
    static blank(): Label {
      return new Label('_');
    }
    async text(): Promise<string> {
      await setImmediate();
      return this.#text;
    }
    [Symbol.dispose](): void {
      disposed.push(this.#text);
    }
  }
  const makePollable = (): Label => new Label('pollable');
  const page = { Label, makePollable, note() {}, ask: (question: string) => question, ...given };
  const node = start(t, { program, imports: { 'test:mine/page': page }, ...options });
  const exports = await node.exports;
  assert.equal(exports['test:mine/api@1.2.0'], exports.api);
  return { node, api: exports.api, Label, disposed };
}

test('constructors have run, and calls run one at a time, in order', async (t) => {
  const events: string[] = [];
  const ask = async (question: string): Promise<string> => {
    events.push(`${question}?`);
    await setImmediate();
    events.push(`${question}!`);
    return question.toUpperCase();
  };
  const { api } = await open(t, { ask }, { env: { GREETING: 'ü' } });
  assert.deepEqual(await Promise.all([api.relay('a'), api.relay('b')]), ['ÜA', 'ÜB']);
  assert.deepEqual(events, ['üa?', 'üa!', 'üb?', 'üb!']);
});

test('the err of a result is the payload of an error, in both directions', async (t) => {
  const ask = (question: string): object => {
    if (question === 'tagged') return { tag: 'err', val: 9 };
    // oxlint-disable-next-line typescript/only-throw-error -- jco allows that
    throw question === 'plain' ? 7 : new ComponentError(8);
  };
  const { api } = await open(t, { ask });
  const answers = ['plain', 'error', 'tagged'].map((each) => api.relay(each));
  assert.deepEqual(await Promise.all(answers), ['7', '8', '9']);
  const journal = await new api.Journal('/missing/file');
  await assert.rejects(journal.append('x', false), (error) => {
    return error instanceof ComponentError && error.payload === 'Bad file descriptor';
  });
});

test('synced data survives a kill, and other data survives SIGTERM', async (t) => {
  for (const [signal, status] of [
    ['SIGKILL', 137],
    ['SIGTERM', 143],
  ] as const) {
    const { node, api } = await open(t, {}, { disk: 'state' });
    const journal = await new api.Journal('/log');
    assert.equal(await journal.append(signal, signal === 'SIGKILL'), 1);
    node.kill(signal);
    const exit = await node.exited;
    assert.deepEqual([exit.status, exit.reason], [status, 'killed']);
    await assert.rejects(api.liveJournals(), /killed/);
  }
  assert.equal(new TextDecoder().decode(await openDisk('state').read('/log')), 'SIGKILLSIGTERM');
});

test('stores to a shared mapping are written back between calls, and at SIGTERM', async (t) => {
  const { node, api } = await open(t, {}, { disk: 'mapping' });
  const stored = async () => String(Buffer.from(await openDisk('mapping').read('/mapped')));
  await api.store('one');
  await until('the store is on the disk', async () => (await stored().catch(String)) === 'one');
  await api.store('two');
  node.kill('SIGTERM');
  await node.exited;
  assert.equal(await stored(), 'two');
});

test("a signal's handler runs between calls, with and without main", async (t) => {
  for (const options of [{}, { program: withMain, args: ['7001'] }]) {
    const { node, api } = await open(t, {}, options);
    await api.catchSignal();
    node.kill('SIGTERM');
    assert.equal((await node.exited).status, 5);
  }
});

test('output that nothing reads gets a warning when it blocks the calls', async (t) => {
  const warn = t.mock.method(console, 'warn', () => undefined);
  const { node, api } = await open(t);
  const printed = api.print(300_000);
  await until('the warning', () => warn.mock.callCount() > 0);
  assert.match(warn.mock.calls[0]?.arguments[0], /nothing reads its stdout/);
  void node.stdout.pipeTo(new WritableStream());
  await printed;
});

test("the program's resources end when they are disposed of, given back or forgotten", async (t) => {
  const { api } = await open(t);
  const [first, second] = [await api.Journal.create(), await new api.Journal('/b')];
  assert.ok(first instanceof api.Journal);
  assert.equal(await first.then(), 0);
  await assert.rejects(api.close(first, first), /argument 2 \(second\) of close must be another/);
  await assert.rejects(api.close(first, {}), TypeError);
  await assert.rejects((await open(t)).api.close(first, second), /a Journal of this node/);
  await api.close(first, second);
  assert.equal(await api.liveJournals(), 1);
  await assert.rejects(first.append('', false), /the object of Journal.append must be a Journal/);
  for (const each of [first, second, second]) each[Symbol.dispose]();
  assert.equal(await api.liveJournals(), 0);

  for (let i = 0; i < 10; i++) await api.Journal.create();
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  await until('forgotten journals are freed', async () => {
    collect();
    return (await api.liveJournals()) <= 1 || undefined;
  });
});

test("the page's objects keep their identity, and are disposed of once, unless they were lent", async (t) => {
  const { node, api, Label, disposed } = await open(t);
  const [lent, first, second] = ['lent', 'first', 'second'].map((each) => new Label(each));
  assert.equal(await api.readLabel(lent), 'lent');
  assert.equal(await api.keepLabel(first), undefined);
  assert.equal(await api.keepLabel(second), first);
  assert.equal(await api.useLabels(), 'made_');
  assert.deepEqual(disposed, ['pollable', 'made', '_']);
  await assert.rejects(api.readLabel(Promise.resolve(lent)), /an instance of Promise/);
  node.kill();
  assert.deepEqual(disposed.slice(3), ['second']);
});

test('a thread runs between calls, with the streams of the node', async (t) => {
  const notes: string[] = [];
  const { node, api } = await open(t, { note: (note: string) => void notes.push(note) });
  await api.startThread();
  const printed = await node.stdout.getReader().read();
  assert.equal(new TextDecoder().decode(printed.value), 'started\n');
  await until('the thread has called', () => notes[0]);
  // The thread now waits in a read, whose buffer must not get these.
  for (const word of ['a', 'bb', 'ccc']) assert.equal(await api.relay(word), word);
  await node.stdin.getWriter().write(new TextEncoder().encode('line'));
  assert.equal(await until('the thread has read', () => notes[1]), 'line');
});

test('calls leak no memory, also with empty strings', async (t) => {
  const { api } = await open(t);
  const round = (): Promise<unknown> =>
    Promise.all(Array.from({ length: 500 }, (_, i) => api.relay('x'.repeat(i % 2))));
  await round();
  const before: unknown = await api.heapBytes();
  await round();
  assert.equal(await api.heapBytes(), before);
});

test('main serves beside the exports', async (t) => {
  const { node, api } = await open(t, {}, { program: withMain, args: ['7000'] });
  const port = await node.publish(7000);
  const journals = [await api.Journal.create(), await api.Journal.create()];
  const answer = await until('main listens', () =>
    exchange(port, '').then(
      (bytes) => String(bytes) || undefined,
      () => undefined,
    ),
  );
  assert.equal(answer, String(journals.length));
});

test('a trap, an exception and an exit reject every call', async (t) => {
  for (const [how, status, message] of [
    [0, 134, /Fail/],
    [1, 134, /exception/],
    [9, 9, /exited with status 9/],
  ] as const) {
    const { node, api } = await open(t);
    const calls = [api.fail(how), api.liveJournals()];
    await Promise.all(calls.map((call) => assert.rejects(call, message)));
    await assert.rejects(api.liveJournals(), message);
    assert.equal((await node.exited).status, status, await text(node.stderr));
  }
});

test('an import that throws, or returns a wrong value, ends the node with its name', async (t) => {
  const cause = new RangeError('no answer');
  for (const [ask, expected] of [
    [() => Promise.reject(cause), { message: /the import ask of .* has thrown: no answer/, cause }],
    [() => 5, { message: /the result.val of the import ask .* must be a string, not 5/ }],
  ] as const) {
    const { node, api } = await open(t, { ask });
    await assert.rejects(api.relay('x'), expected);
    assert.equal((await node.exited).reason, 'trap');
  }
});

test('imports that wait for their own node, or for each other, get a warning', async (t) => {
  const warn = t.mock.method(console, 'warn', () => undefined);
  const own = await open(t, { ask: async () => String(await own.api.liveJournals()) });
  const one = await open(t, { ask: (question: string) => two.api.relay(question) });
  const two = await open(t, { ask: (question: string) => one.api.relay(question) });
  // Nothing waits behind this one.
  const slow = await open(t, { ask: () => new Promise(() => undefined) });
  for (const { api } of [slow, own, one]) api.relay('x').catch(() => undefined);
  await until('two warnings', () => warn.mock.callCount() >= 2 || undefined);
  const warnings = warn.mock.calls.map(({ arguments: [line] }) => /export (\w+)/.exec(line)?.[1]);
  assert.deepEqual(new Set(warnings), new Set(['liveJournals', 'relay']));
});
