/** Handlers and clients made by Rust and by `jco componentize`, in a browser behind the tool. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { text as readAll } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { choosePort } from '../../../cli/src/browser/host/profile.ts';
import { firstAnswer } from '../../support/ports.ts';
import { wrk } from '../../../bench/servers/clients.ts';
import { Tool } from '../../support/tool.ts';
import { browserSetting } from '../../support/settings.ts';
import { componentize, installWrk, rustHandler } from './components.ts';

installWrk();
const tool = new Tool(browserSetting());
after(() => tool.dispose());

/** Serves a handler as the node `web` of a network. */
async function serve(network: string, component: string) {
  const port = await choosePort();
  const flags = [`--network=${network}`, '--name=web', '--disk=data', `--publish=${port}:80`];
  const running = tool.start([...flags, component]);
  const ask = (path: string, init?: RequestInit): Promise<Response> =>
    fetch(`http://127.0.0.1:${port}${path}`, init);
  const text = async (path: string): Promise<string> => (await ask(path)).text();
  await firstAnswer(() => text('/'));
  const stop = async (): Promise<void> => {
    running.child.kill('SIGINT');
    assert.equal((await running.finished).status, 0);
  };
  return { port, ask, text, stop };
}

for (const [language, build] of Object.entries({
  rust: rustHandler,
  javascript: () => componentize('tests/languages/http/programs/handler.js'),
})) {
  test(`a handler in ${language} streams, calls a node, and survives failures and load`, async () => {
    const { port, ask, text, stop } = await serve(language, await build());
    const body = randomBytes(5_000_000);
    assert(body.equals(await (await ask('/echo', { method: 'POST', body })).bytes()));
    assert.equal(await text('/proxy?web'), 'request 1\n');
    assert.equal((await ask('/fail')).status, 500);
    const bad = connect(port, '127.0.0.1').end('GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n');
    assert.match(await readAll(bad), /^HTTP\/1.1 400 /);
    assert((await wrk(port)(8)).perSecond > 0);
    assert.equal(await text('/'), 'request 1\n');
    await stop();
  });
}

test('more requests block, and more trap, than Chromium has memories', async () => {
  const { ask, text, stop } = await serve('many', rustHandler());
  const many = <T>(one: () => Promise<T>): Promise<T[]> =>
    Promise.all(Array.from({ length: 300 }, one));
  assert.deepEqual(new Set(await many(() => text('/sleep'))), new Set(['awake']));
  assert.deepEqual(new Set(await many(async () => (await ask('/fail')).status)), new Set([500]));
  assert.equal(await text('/'), 'request 1\n');
  await stop();
});

test('files outlast requests and the node', async () => {
  for (const expected of [
    ['1', '2'],
    ['3', '4'],
  ]) {
    const { text, stop } = await serve('files', rustHandler());
    assert.deepEqual([await text('/visits'), await text('/visits')], expected);
    await stop();
  }
});

test('a command in JavaScript fetches from a node and prints', async () => {
  const { stop } = await serve('client', rustHandler());
  const client = await componentize('tests/languages/http/programs/client.js', 'wasi:cli/run');
  const { status, stdout, stderr } = await tool.run(['--network=client', client]);
  assert.deepEqual([status, stdout, stderr], [0, 'request 1\n\n', '']);
  await stop();
});
