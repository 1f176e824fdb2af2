/** The pages of a watched node reload in a real browser. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'puppeteer-core';
import { root } from '../../builder/checkout.ts';
import { JsonValue, readNode } from '../../shim/src/nodejs/description.ts';
import { browserSetting } from '../../tests/support/settings.ts';
import { freePort } from '../../shim/src/net/testing/ports.ts';
import { save, Watching } from '../../tests/support/watching.ts';
import { findBrowser } from '../src/browser/browsers.ts';
import { PageServer } from '../src/browser/client/page-server.ts';
import { launchBrowser } from '../src/browser/host/browser.ts';
import { serveOrigin } from '../src/browser/host/origin.ts';
import { newProfile, scratch, tool as toolFile, wasm } from './built-tool.ts';

async function newBrowser(context: TestContext) {
  const name = browserSetting();
  const executable = findBrowser(name, process.env);
  const browser = await launchBrowser({
    browser: name,
    executable,
    directory: newProfile(),
    headful: false,
  });
  context.after(() => browser.close());
  return browser;
}

async function shows(page: Page, wanted: string): Promise<void> {
  // A page has no contents while it reloads.
  while (!(await page.content().catch(() => '')).includes(wanted)) await sleep(50);
}

async function serve(context: TestContext, ...options: string[]) {
  const port = await freePort();
  save(scratch, { a: 'one' });
  const args = ['--runtime=node', '--file=/www/a=a', `--publish=${port}:80`, ...options];
  const tool = new Watching(context, scratch, ['run', '--watch', ...args, wasm('watched')]);
  await tool.says('start 1');
  const ask = async (destination: string, silenceMs = 0): Promise<string> => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    await sleep(silenceMs);
    const field = destination && `Sec-Fetch-Dest: ${destination}\r\n`;
    socket.write(`GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n${field}\r\n`);
    return await text(socket);
  };
  return { tool, port, ask };
}

const original =
  'HTTP/1.0 200 OK\r\nContent-Type: text/html\r\nContent-Length: 12\r\n\r\nstart 1: one';

test('a page of a published port reloads, and nothing else gets the script', async (context) => {
  const { tool, port, ask } = await serve(context);
  for (const silenceMs of [0, 200]) {
    assert.equal(await ask('', silenceMs), original);
    assert.match(await ask('empty', silenceMs), /\r\n\r\nstart 1: one$/);
    assert.match(await ask('document', silenceMs), /<script/);
  }
  assert.equal(await text(connect(port, '127.0.0.1').end()), '');
  const page = await (await newBrowser(context)).newPage();
  await page.goto(`http://127.0.0.1:${port}/`);
  for (const word of ['two', 'three']) {
    await tool.edit({ a: word });
    await shows(page, word);
  }
});

test('--no-reload leaves pages unchanged', async (context) => {
  const { ask } = await serve(context, '--no-reload');
  assert.equal(await ask('document'), original);
});

test('a page of a node URL reloads without scripts', async (context) => {
  // Only its host can drive the tool's browser, so the test takes the host's place.
  const port = await freePort();
  const origin = `http://127.0.0.1:${port}`;
  const files = await serveOrigin(port, join(dirname(toolFile), 'page'), join(root, 'shim/dist'));
  const pages = await PageServer.listen(origin);
  context.after(() => {
    files.close();
    pages.close();
  });
  const browser = await newBrowser(context);
  const [tab, page] = [await browser.newPage(), await browser.newPage()];
  const { address, connection } = pages.expect();
  await tab.goto(`${origin}/#server=${address}`);
  const runner = await connection;
  const parts = { program: readFileSync(wasm('watched')), slot: 'web' };
  const start = () => runner.start(readNode(new JsonValue({ name: 'web' })), parts);
  const first = start();
  await runner.watchListener('default', 'web', 80);
  const url = await tab.evaluate(`import('/page.js').then((it) => it.network().url('web', 80))`);
  await page.goto(`${String(url)}#part`);
  first.signal('SIGTERM');
  await first.exited;
  assert.equal((await start().started).ip, (await first.started).ip);
  await shows(page, 'start 2');
});
