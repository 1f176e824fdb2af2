/** The playground in a real browser. The tests that need its compiler build it. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, suite, test } from 'node:test';
import { promisify } from 'node:util';
import type { Page } from 'puppeteer-core';
import { startFreshBrowser, type FreshBrowser } from '../../tests/support/browser.ts';
import { browserSetting } from '../../tests/support/settings.ts';
import { shows, siteShows } from '../demo-page.ts';
import { serveDemo, type DemoServer } from '../serve.ts';
import { encodeProject } from '../src/playground/link.ts';
import { PlaygroundPage } from './page.ts';

const root = join(import.meta.dirname, '../..');
let server: DemoServer;
let fresh: FreshBrowser;
let playground: PlaygroundPage;
let page: Page;
let url: string;
/** How often the server has been asked to build the compiler. The first time, that fails. */
let builds = 0;

const makePlayground = () =>
  promisify(execFile)(process.execPath, [join(root, 'release/site/playground.ts')]);

async function buildCompiler(): Promise<boolean> {
  if (++builds === 1) return false;
  await makePlayground();
  return true;
}

before(async () => {
  server = await serveDemo(root, 0, undefined, buildCompiler);
  url = `${server.url}playground.html`;
  fresh = await startFreshBrowser(browserSetting());
  playground = await PlaygroundPage.create(fresh.browser);
  page = playground.page;
});
after(async () => {
  await fresh.close();
  server.close();
});

const textOf = (selector: string): Promise<string> =>
  page.$eval(selector, (each) => each.textContent);

test('a link opens its source as text, and nothing is loaded or run before Run', async () => {
  const files = [{ name: 'shared.c', text: '// <b>from a link</b>' }];
  await playground.open(`${url}#project=${await encodeProject({ files, nodes: 'one shared.c' })}`);
  assert.equal(await textOf('.cm-content'), '// <b>from a link</b>');
  assert.equal(await page.$eval('textarea#node-lines', ({ value }) => value), 'one shared.c');
  assert.equal(builds, 0);
  assert.deepEqual(await page.evaluate(async () => (await navigator.locks.query()).held), []);

  await playground.run();
  await shows(page, '#status', 'The compiler is not available: the server could not build it');
  assert.equal(builds, 1);
});

test('edits survive a change of example and a new visit', async () => {
  await page.focus('.cm-content');
  await page.keyboard.type('mine');
  await playground.chooseExample('tcp', 'server.cc');
  await page.evaluate(() => history.back());
  await shows(page, '.cm-content', 'mine// <b>');
  await playground.open(url);
  await shows(page, '.cm-content', 'mine// <b>');
  assert.match(await page.evaluate(() => location.hash), /^#project=/);

  await page.evaluate(() => (location.hash = '#project=eJyrVi'));
  await shows(page, '#problem', 'This link is incomplete');
});

test('the keyboard can leave the editor and add a file', async () => {
  await page.focus('.cm-content');
  for (const key of ['Escape', 'Tab'] as const) await page.keyboard.press(key);
  assert.equal(await page.evaluate(() => document.activeElement?.id), 'node-lines');
  await page.focus('#add-file');
  await page.keyboard.press('Enter');
  await page.keyboard.type('util.h\n');
  await page.keyboard.type('int answer;');
  assert.equal(await textOf('#tabs [aria-pressed="true"]'), 'util.h');
  await shows(page, '.cm-content', 'int answer;');
});

suite('with the compiler', () => {
  // The first build can take longer than the page's waits.
  before(makePlayground);
  const click = (selector: string): Promise<void> => page.locator(selector).click();
  const faultsApplied = (): Promise<unknown> =>
    page.waitForFunction(() => document.querySelector('#faults [aria-busy="true"]') === null);
  const marked = async (): Promise<string | undefined> =>
    (await page.waitForSelector('.cm-lintRange-error'))?.evaluate((each) => each.textContent);

  test('files: a note survives a kill and a new visit, and the compiler is cached', async () => {
    await playground.open(`${url}#example=files`);
    await playground.run();
    await playground.printed('notes', 'The disk has 0 notes');
    await playground.enter('notes', 'buy milk');
    await playground.printed('notes', 'Saved note 1');
    await shows(page, '#disk', 'notes.txt');
    await click('[data-part="kill"]');

    await playground.open(`${url}#example=files`);
    await page.$eval('#status', (status) => {
      const record = (): string => (document.title += status.textContent);
      new MutationObserver(record).observe(status, { childList: true });
    });
    await playground.run();
    await playground.printed('notes', '1. buy milk');
    assert.match(await page.title(), /Loading.*Compiling/);
    assert.doesNotMatch(await page.title(), /Downloading/);
  });

  test('a full disk fails the program, and erasing the disk restarts it', async () => {
    await page.select('#faults [data-part="disks"] select', 'full');
    await faultsApplied();
    await playground.enter('notes', 'one more');
    await playground.printed('notes', 'No space left on device');
    await click('#faults [type="reset"]');
    page.once('dialog', (dialog) => void dialog.accept());
    await click('#erase');
    await playground.printed('notes', 'The disk has 0 notes');
  });

  test('race: one button finds the bug and marks its line, and the fixed program passes', async () => {
    await playground.chooseExample('race', 'tickets.cc');
    await click('#find-bugs');
    await shows(page, '#status', 'Found a bug');
    await shows(page, '#messages', 'assertion failed: no seat is sold twice');
    await shows(page, '#replay [role="listbox"]', 'stalls before');
    await shows(page, '#replay', 'Replayed exactly');
    assert.match((await marked()) ?? '', /BACKTAB_ALWAYS/);

    const source = readFileSync(join(import.meta.dirname, 'examples/race/tickets.cc'), 'utf8');
    await playground.write(source.replace('--seats_;', 'if (seats_ > 0) --seats_;'));
    await click('#find-bugs');
    await shows(page, '#status', 'All 300 seeds passed.');
  });

  test('a search does not take a server without a client for a bug', async () => {
    await playground.chooseExample('web', 'web.cc');
    await click('#find-bugs');
    await shows(page, '#status', 'The last node never exits');
    // It could as well be a deadlock.
    await shows(page, '#messages', 'It needs no fault.');
    await shows(page, '#messages', 'web.cc:');
  });

  test('tcp: the client gets its line back from the server', async () => {
    await playground.chooseExample('tcp', 'server.cc');
    await playground.run();
    await playground.printed('client', 'Connected to server');
    await playground.enter('client', 'hello');
    await playground.printed('client', 'HELLO');
    assert.equal(await textOf('#messages'), '');
  });

  test('threads: the primes add up', async () => {
    await playground.chooseExample('threads', 'primes.cc');
    await playground.run();
    await playground.printed('primes', 'There are 78498 primes');
  });

  test('web: the site is shown at its URL, without scripts', async () => {
    await playground.chooseExample('web', 'web.cc');
    await playground.run();
    await siteShows(page, 'Hello from C++');
    await shows(page, '#site', '/web:80/');
    assert.equal(await page.$('#site input:checked'), null);
  });

  test('counter: nodes diverge across cut links, and agree once these are healed', async () => {
    await playground.chooseExample('counter', 'counter.cc');
    await playground.run();
    for (const node of ['n1', 'n2', 'n3']) await playground.printed(node, 'counter is 0');
    for (const link of [1, 2]) await click(`[data-part="cuts"] label:nth-child(${link}) input`);
    await faultsApplied();
    await playground.enter('n1', '\n');
    await playground.printed('n1', 'counter is 2');
    await playground.enter('n2', '');
    await playground.printed('n3', 'counter is 1');
    assert.doesNotMatch(await textOf('section.node[aria-label="n3"]'), /counter\sis\s[23]/);
    await click('#faults [type="reset"]');
    for (const node of ['n1', 'n2', 'n3']) await playground.printed(node, 'counter is 3');
  });

  test('a control shows its fault only once the nodes have applied it', async () => {
    await playground.open(`${url}#example=counter`);
    await playground.run();
    await playground.printed('n1', 'counter is');
    const shown = (): Promise<unknown> =>
      page.$eval('#faults', (form) => [
        form.querySelector('input:checked:not(:indeterminate)') !== null,
        ...[...form.querySelectorAll('select')]
          .slice(0, 2)
          .map((menu) => menu.selectedOptions[0]?.label),
      ]);
    // This lock stands for a node that is too busy to answer.
    const busyNode = await page.evaluateHandle(
      () =>
        new Promise<{ leave: (value?: unknown) => void }>((held) => {
          void navigator.locks.request(
            'backtab/1/faults/playground/busy',
            () => new Promise((leave) => held({ leave })),
          );
        }),
    );
    await click('[data-part="cuts"] input');
    await page.select('#faults [data-part="delay"]', '20');
    await page.select('#faults [data-part="disks"] select', 'slow (500 ms)');
    assert.deepEqual(await shown(), [false, 'applying…', 'applying…']);
    await busyNode.evaluate(({ leave }) => leave());
    await faultsApplied();
    assert.deepEqual(await shown(), [true, '20 to 30 ms', 'slow (500 ms)']);
    await click('#faults [type="reset"]');
  });

  test('an error is marked in the editor, and its position leads there', async () => {
    await playground.chooseExample('files', 'notes.cc');
    await playground.write('int main() {\n  return "é😀"[0] + missing;\n}\n');
    await playground.run();
    await shows(page, '#messages', 'notes.cc:2:24: error: use of undeclared identifier');
    assert.equal(await marked(), 'missing');
    await page.keyboard.type('// Two more lines\n// follow.\n');
    await click('#messages button');
    await page.keyboard.type('not_');
    await shows(page, '.cm-content', '+ not_missing;');

    await playground.write('void absent();\nint main() { absent(); }\n');
    await playground.run();
    await shows(page, '#messages', 'undefined symbol: absent()');
  });

  test('a trap is marked in the editor', async () => {
    await playground.write(
      '#include <cassert>\nint main(int argc, char**) {\n  assert(argc == 2);\n}\n',
    );
    await playground.run();
    await shows(page, '#messages', 'main (notes.cc:3:3)');
    assert.equal(await marked(), 'assert');
  });

  test('after a cancelled build, a C program with a header and processes runs', async () => {
    const text = `#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
#include "status.h"
int main(void) {
  int status;
  if (fork() == 0) return STATUS;
  wait(&status);
  printf("the child returned %d\\n", WEXITSTATUS(status));
}`;
    const files = [
      { name: 'fork.c', text },
      { name: 'status.h', text: '#define STATUS 7' },
    ];
    await playground.open(`${url}#project=${await encodeProject({ files, nodes: 'fork fork.c' })}`);
    await page.$eval('button#run', (run) => {
      run.click();
      run.click();
    });
    await shows(page, '#status', 'Cancelled');
    await playground.run();
    await playground.printed('fork', 'the child returned 7');

    await click('#tabs button:last-child');
    await playground.write('#define STATUS 8');
    await playground.run();
    await playground.printed('fork', 'the child returned 8');
  });
});
