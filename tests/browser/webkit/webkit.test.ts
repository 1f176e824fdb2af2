/**
 * backtab in Safari's engine. `BACKTAB_ROUNDS=n` sets the number of kills, and `BACKTAB_SEED=n` repeats
 * their work.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { after, suite, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { root, temporaryDirectory } from '../../support/sdk.ts';
import { Random } from '../../../shim/src/disk/testing/random.ts';
import type * as backtab from '../../../shim/src/index.ts';
import { serveDemo } from '../../../site/serve.ts';
import { compare, readDifferences } from '../../linux/conformance/support/differences.ts';
import { programs, runNatively } from '../../linux/conformance/support/programs.ts';
import { canned, inFrame, serveCanned, showFrame } from '../e2e/support/canned-site.ts';
import { PACKAGE, run, start } from '../../support/spawned.ts';
import { PageServer } from '../../support/page-server.ts';
import { seriesSeed } from '../../support/random.ts';
import { numberSetting } from '../../support/settings.ts';
import type { Tab } from '../../support/socket-tab.ts';
import { WebKit } from './webkit.ts';

const server = await PageServer.start();
const browser = await WebKit.start(server.origin);
after(async () => {
  await browser.stop();
  server.stop();
});

/** Only a browser that hangs takes as long. */
const patience = { timeout: 600_000 };

const kv = (name: string): string => `/build/wasm/examples/kv/kv-${name}.wasm`;

/** Runs `work` in a new tab, and closes that. */
async function inTab<T>(work: (tab: Tab) => Promise<T>): Promise<T> {
  const tab = await browser.open();
  try {
    return await work(tab);
  } finally {
    await tab.close();
  }
}

/** Polls a text until it matches. */
async function matching(read: () => Promise<unknown>, pattern: RegExp): Promise<RegExpExecArray> {
  const deadline = Date.now() + patience.timeout / 2;
  for (;;) {
    const text = String(await read());
    const match = pattern.exec(text);
    if (match !== null) return match;
    assert.ok(Date.now() < deadline, `${String(pattern)} never matched:\n${text}`);
    await delay(100);
  }
}

suite('conformance', () => {
  const differences = readDifferences();
  let shared: Promise<Tab> | undefined;
  after(async () => (await shared)?.close());
  for (const name of programs()) {
    test(`${name} prints what it prints on Linux`, patience, async () => {
      const tab = await (shared ??= browser.open());
      const program = `/build/wasm/tests/linux/conformance/${name}.wasm`;
      const [linux, ended] = await Promise.all([runNatively(name), run(tab, { program })]);
      assert.equal(ended.status, 0, ended.message);
      const rows = differences.filter((difference) => difference.program === name);
      assert.deepEqual(compare(linux.stdout, ended.stdout, rows).unexpected.slice(0, 20), []);
    });
  }
});

/** Starts tests/durability/crash/workload.cc, whose output collects in the page's variable `printed`. */
async function startWork(seed: number, storage: 'indexeddb' | 'opfs'): Promise<Tab> {
  const tab = await browser.open();
  const program = '/build/wasm/tests/durability/crash/workload.wasm';
  await tab.evaluate(
    async (url, options) => {
      // cast: the package that the page serves is the one whose types are imported above.
      const { spawn } = (await import(url)) as typeof backtab;
      globalThis.node = spawn(options);
      globalThis.printed = '';
      const write = (text: string): void => void (globalThis.printed += text);
      void node.stdout.pipeThrough(new TextDecoderStream()).pipeTo(new WritableStream({ write }));
      await node.started;
    },
    PACKAGE,
    { program, args: ['run', '/', `${seed}`], disk: 'crash', storage },
  );
  return tab;
}

const rounds = numberSetting('BACKTAB_ROUNDS', 9);
const firstSeed = seriesSeed();

const killsName = `disks: nothing acknowledged is lost over ${rounds} kills, seed ${firstSeed}`;

test(killsName, { timeout: patience.timeout + rounds * 60_000 }, async (t) => {
  const random = new Random(firstSeed);
  const files = temporaryDirectory(t);
  const workload = join(root, 'build/native/tests/durability/crash/workload');
  let tab = await startWork(firstSeed, 'indexeddb');
  const printed = (pattern: RegExp) => matching(() => tab.evaluate('printed'), pattern);
  for (let round = 0; round < rounds; round++) {
    const seed = firstSeed + round;
    const victim = ['browser', 'tab', 'worker'][round % 3];
    await printed(new RegExp(`(synced \\d+\\n){${1 + random.below(40)}}`));
    const [, acknowledged = ''] = await printed(/^[^]*synced (\d+)\n/);
    if (victim === 'worker') await tab.evaluate('node.kill(), node.exited');
    await (victim === 'browser' ? browser.kill() : tab.close());

    tab = await startWork(seed + 1, random.pick(['indexeddb', 'opfs']));
    const [, found] = await printed(/^([^]*)listed\n/);
    const args = ['replay', files, `${seed}`, acknowledged];
    const replay = spawnSync(workload, args, { input: found, encoding: 'utf8' });
    assert.equal(
      replay.status,
      0,
      `kill ${round + 1} (${victim}): ${replay.stdout}${replay.stderr}`,
    );
  }
  await tab.close();
});

// About one kill in twenty meets a transaction in a state that WebKit does not clean up.
test(
  'disks: a kill during a commit blocks no later start, and no deletion hangs',
  patience,
  async () => {
    const program = '/build/wasm/tests/durability/crash/workload.wasm';
    const deletion = `import('${PACKAGE}').then(({ openDisk }) => openDisk('busy').delete()).then(() => 'deleted', String)`;
    const outcome = await inTab(async (tab) => {
      for (let round = 0; round < 100; round++) {
        const ending = await tab.evaluate(
          async (url, options, delayMs) => {
            // cast: the package that the page serves is the one whose types are imported above.
            const { spawn } = (await import(url)) as typeof backtab;
            const victim = spawn(options);
            let output = '';
            const reader = victim.stdout.pipeThrough(new TextDecoderStream()).getReader();
            while (!output.includes('synced')) output += (await reader.read()).value ?? 'synced';
            await new Promise((resolve) => setTimeout(resolve, delayMs));
            victim.kill();
            return (await victim.exited).message;
          },
          PACKAGE,
          { program, args: ['run', '/', `${firstSeed + round}`], disk: 'busy' },
          round % 23,
        );
        assert.equal(ending, 'killed', `round ${round}`);
      }
      return String(await tab.evaluate(deletion));
    });
    if (outcome === 'deleted') return;
    assert.match(outcome, /WebKit keeps it open.*restart the browser/);
    await browser.kill();
    assert.equal(await inTab((tab) => tab.evaluate(deletion)), 'deleted');
  },
);

test(
  'tabs: a client reaches a server in another tab, whose disk a third takes over',
  patience,
  async () => {
    const options = { program: kv('server'), disk: 'kv', network: 'tabs', name: 'server' };
    await inTab(async (clientTab) => {
      const ask = async (...words: string[]): Promise<string> => {
        await clientTab.evaluate(
          `import('${PACKAGE}').then(({ network }) => network('tabs').waitForListener('server', 6379))`,
        );
        const args = ['server', '6379', ...words];
        const { stdout, message } = await run(clientTab, {
          program: kv('client'),
          args,
          network: 'tabs',
        });
        return stdout + message;
      };
      await inTab(async (serverTab) => {
        assert.match(await start(serverTab, options), /keys read .*: 0/);
        assert.match(await ask('SET', 'greeting', 'hello'), /^OK/);
        const second = await run(clientTab, { ...options, name: 'second' });
        assert.match(second.message, /disk .*kv.* in use/);
      });
      await inTab(async (nextTab) => {
        await matching(() => start(nextTab, options), /keys read .*: 1/);
        assert.match(await ask('GET', 'greeting'), /hello/);
      });
    });
  },
);

test('node URLs: a frame shows the site of a server in another tab', patience, async () => {
  const html = (body: string, headers = ''): string =>
    canned('text/html', `<!doctype html><body>${body}`, headers);
  const responses = {
    '/': html(
      '<script src="/script.js"></script><a href="/next">Next</a>',
      'Set-Cookie: seen=yes\r\n',
    ),
    '/script.js': canned('text/javascript', 'document.title = "Scripted"'),
    '*': html('$REQUEST'),
  };
  await inTab(async (serverTab) => {
    const url = await serveCanned(serverTab, responses);
    await inTab(async (tab) => {
      await showFrame(tab, url);
      assert.equal(await inFrame(tab, 'document.title'), 'Scripted');
      const posted = `fetch('/form', { method: 'POST', body: 'a=1' }).then((answer) => answer.text())`;
      assert.match(String(await inFrame(tab, posted)), /POST \/form .*cookie: seen=yes/i);
      await inFrame(tab, 'document.links[0].click()');
      await matching(() => tab.evaluate('frames[0].document.body?.innerText'), /^GET \/next /);
    });
  });
});

test('the cluster page: the leader is killed, and no write is lost', patience, async (t) => {
  const demo = await serveDemo(root, 0);
  const visitor = await WebKit.start(demo.url);
  t.after(async () => {
    await visitor.stop();
    demo.close();
  });
  const tab = await visitor.open();
  await tab.evaluate(`void (globalThis.demo = open('/'))`);
  const find = (selector: string): string => `demo.document.querySelector('${selector}')`;
  const shows = (selector: string, pattern: RegExp) =>
    matching(() => tab.evaluate(`${find(selector)}?.innerText`), pattern);
  // WebKit omits a space at which the line wraps.
  const readBack = /(\d+) writes acknowledged, none lost:\s*the last [1-9]\d* were just read back/;

  const [, leader = ''] = await shows('#caption', /^Node (\d+) is the leader/);
  await shows('#writes', readBack);
  await tab.evaluate(
    `[...demo.document.querySelectorAll('#first button')].find((each) => each.innerText === 'Kill the leader').click()`,
  );
  await shows('#events', /Node \d+ is killed[^]*Node \d+ has a majority and becomes leader/);
  await shows('#caption', new RegExp(`^Node (?!${leader} )\\d+ is the leader`));
  const [, count = ''] = await shows('#writes', readBack);
  await shows('#writes', new RegExp(`(?<!\\d)(?!${count} )${readBack.source}`));
});

declare global {
  var printed: string;
}
