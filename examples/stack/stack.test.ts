/** Runs cluster.json in each place. Some tests leave nginx out, so that they need no port but Redis. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';
import { after, test } from 'node:test';
import { network } from 'backtab';
import { setDiskDirectory } from 'backtab/node';
import { up } from 'backtab/stack';
import type { Page } from 'puppeteer-core';
import { browserNames } from '../../cli/src/browser/browsers.ts';
import { testSeeds } from '../../tests/support/random.ts';
import { until } from '../../tests/support/until.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { Tool, wasmProgram } from '../../tests/support/tool.ts';
import { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { PageServer } from '../../tests/support/page-server.ts';
import { Visitor } from '../../tests/support/visitor.ts';
import { choosePort } from '../../cli/src/browser/host/profile.ts';

interface WrittenNode {
  name: string;
  program?: string;
  [key: string]: unknown;
}

const project = new ServerProject();
const tool = new Tool('chromium');
after(async () => {
  await tool.dispose();
  project[Symbol.dispose]();
});
const at = (path: string) => join(project.directory, path);
setDiskDirectory(at('disks'));
await project.install('redis');
cpSync(join(import.meta.dirname, 'public'), at('public'), { recursive: true });

const example = JSON.parse(readFileSync(join(import.meta.dirname, 'cluster.json'), 'utf8')) as {
  nodes: WrittenNode[];
};
for (const node of example.nodes) {
  if (node.program === undefined) continue;
  cpSync(resolve(import.meta.dirname, node.program), at(`${node.name}.wasm`));
  node.program = `${node.name}.wasm`;
}

/** The node that visitors connect to. */
const bare = { node: 'app', port: 8080, title: 'without nginx' };
const proxied = { node: 'web', port: 80, title: 'behind nginx' };
type Front = typeof bare;

/** Writes the example with more keys for some of its nodes. */
async function write(name: string, front: Front, more: Record<string, object>): Promise<string> {
  if (front === proxied) await project.install('nginx');
  const direct = { args: ['app', '8080'], waitFor: ['app:8080'] };
  const nodes = example.nodes
    .filter((node) => front === proxied || node.name !== 'web')
    .map((node) => ({
      ...{ ...node, publish: [] },
      ...(front === bare && node.name === 'check' && direct),
      ...more[node.name],
    }));
  const cluster = { ...example, open: `${front.node}:${front.port}`, nodes };
  writeFileSync(at(name), JSON.stringify(cluster, undefined, 2));
  return at(name);
}

async function ask(port: number, command: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.write(`${command}\r\n`);
  const [answer] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  return answer.toString();
}

const seeded = { db: { seed: 'db.snapshot' } };
{
  writeFileSync(at('seed.json'), JSON.stringify({ nodes: [{ name: 'db', server: 'redis' }] }));
  await using stack = await up(at('seed.json'));
  const redis = stack.server('db');
  assert.equal(await ask(redis.port, 'LPUSH entries "From the seed"'), ':1\r\n');
  await (await redis.snapshot()).save(at('db.snapshot'));
}

for (const front of [bare, proxied]) {
  test(`in Node.js, a killed server restarts with its data and URL, ${front.title}`, async () => {
    // A disk that exists ignores the seed, so each test has its own.
    const db = { ...seeded.db, disk: `db-${front.node}` };
    await using stack = await up(await write('plain.json', front, { db }));
    const visit = async (init?: RequestInit) =>
      (await network(stack.network).fetch(`http://${front.node}:${front.port}/`, init)).text();
    assert.match(await visit({ method: 'POST', body: 'entry=New' }), /New<li>From the seed/);
    const before = stack.server('db');
    stack.kill('db');
    await until(() => stack.server('db') !== before);
    assert.equal(stack.server('db').url, before.url);
    assert.match(await visit(), /<ul><li>New<li>From the seed</);
    await stack.stop();
    assert.match(stack.logs('app'), /with Redis at db:6379/);
    assert.match(stack.logs('db'), /Received SIGTERM/);
  });
}

test("a package's complaint about an option has the option's line", async () => {
  const file = await write('typo.json', bare, { db: { options: { config: {}, pasword: 'x' } } });
  const line = readFileSync(file, 'utf8')
    .split('\n')
    .findIndex((text) => text.includes('pasword'));
  const message = `typo.json:${line + 1}:9: nodes\\[0\\]\\.options: unknown key .*"password"\\?`;
  await assert.rejects(up(file), new RegExp(message));
  const { status, stderr } = await tool.command(['bundle', file, at('none')]).finished;
  assert.equal(status, 125);
  assert.match(stderr, new RegExp(message));
});

for (const [runtime, front] of [
  ['node', bare],
  ['node', proxied],
  ['browser', proxied],
] as const) {
  test(`backtab up --runtime ${runtime} publishes ports, and shuts the server down last, ${front.title}`, async () => {
    const [site, redis] = [await choosePort(), await choosePort()];
    const file = await write('published.json', front, {
      db: { ...seeded.db, publish: [`${redis}:6379`] },
      [front.node]: { publish: [`${site}:${front.port}`] },
    });
    const running = tool.command([
      'up',
      '--runtime',
      runtime,
      '--profile',
      at(`${runtime}-${front.node}`),
      file,
    ]);
    await running.printed(/^check \| the site works$/m);
    assert.match(await (await fetch(`http://127.0.0.1:${site}/`)).text(), /From the seed/);
    assert.equal(await ask(redis, 'LLEN entries'), ':1\r\n');
    running.child.kill('SIGTERM');
    const { status, stdout, stderr } = await running.finished;
    assert.deepEqual([status, stderr], [143, '']);
    assert.match(stdout, /^db \| .*Redis is now ready to exit/m);
  });
}

test('backtab up skips a job with the key once when it has succeeded', async () => {
  const job = { name: 'init', program: wasmProgram('ends'), args: ['exit', '0'] };
  writeFileSync(at('once.json'), JSON.stringify({ nodes: [{ ...job, once: true, disk: 'a' }] }));
  const command = ['up', '--runtime', 'node', '--profile', at('once'), at('once.json')];
  const [first, second] = [
    await tool.command(command).finished,
    await tool.command(command).finished,
  ];
  assert.deepEqual([first.status, first.stderr, second.status, second.stdout], [0, '', 0, '']);
  assert.match(first.stdout, /^init \| atexit/);
  assert.match(second.stderr, /^init \| backtab: skipped/);
});

test('backtab sim finds no failure under kills and power losses, behind nginx', async () => {
  const file = await write('sim.json', proxied, seeded);
  const flags = ['--faults', 'kill,power', '--jobs', '1', '--no-save'];
  for (const seeds of ['--seeds=20', ...testSeeds(0).map((seed) => `--seed=${seed}`)]) {
    const { status, stdout, stderr } = await tool.command(['sim', file, seeds, ...flags]).finished;
    assert.equal(status, 0, `${seeds}: ${stdout}${stderr}`);
  }
});

test('backtab sim keeps seeds, variables and the start order, and ignores publish', async () => {
  cpSync(
    resolve(import.meta.dirname, '../../build/wasm/examples/kv/kv-client.wasm'),
    at('kv.wasm'),
  );
  const file = at('ordered.json');
  const client = (...command: string[]) => ({
    program: 'kv.wasm',
    args: ['${db.host}', '${db.port}', ...command],
  });
  const nodes = [
    { name: 'read', ...client('LRANGE', 'entries', '0', '9'), after: ['add'], workload: true },
    { name: 'add', ...client('LPUSH', 'entries', '${db.url} $${db.url}'), workload: true },
    { name: 'db', server: 'redis', ...seeded.db, options: { port: 7000 }, publish: ['7000:7000'] },
  ];
  writeFileSync(file, JSON.stringify({ nodes }));
  const { stdout } = await tool.command(['sim', file, '--seed', '1', '--no-save']).finished;
  assert.match(stdout, /read +\| redis:\/\/db:7000 \$\{db\.url\}\n.*read +\| From the seed\n/);
});

const siteText = (page: Page, pattern: RegExp) =>
  page.waitForFunction(
    (source) => new RegExp(source).test(frames[0]?.document.querySelector('body')?.innerText ?? ''),
    { polling: 50 },
    pattern.source,
  );

const appears = (page: Page, selector: string) =>
  page.waitForFunction((wanted) => document.querySelector(wanted), { polling: 50 }, selector);

const press = (page: Page, selector: string) =>
  page.$eval(selector, (button) => (button as HTMLElement).click());

async function sign(page: Page, entry: string): Promise<void> {
  await page.evaluate((value) => {
    const input = frames[0]?.document.querySelector('input');
    if (input) input.value = value;
    input?.form?.submit();
  }, entry);
  await siteText(page, new RegExp(entry));
}

for (const [name, front] of [
  ['chromium', bare],
  ['chromium', proxied],
  ['firefox', proxied],
] as const) {
  test(`the bundle keeps its data, shares it with a second tab, and resets it in ${name}, ${front.title}`, async (t) => {
    const [path, copy] = [`/any/${name} ${front.node}/`, `/copy-${name}-${front.node}`];
    const file = await write('site.json', front, seeded);
    const { status, stderr } = await tool.command(['bundle', file, at(path)]).finished;
    assert.equal(status, 0, stderr);
    cpSync(at(path), at(copy), { recursive: true });
    const server = await PageServer.start({ directory: project.directory });
    t.after(() => server.stop());
    const { origin } = server;
    const browser = await KillableBrowser.start(name);
    t.after(() => browser.stop());
    const open = async (where = path): Promise<Page> => {
      const page = await browser.open();
      await page.goto(origin + encodeURI(where));
      return page;
    };
    let page = await open();
    await siteText(page, /From the seed/);
    await sign(page, 'Before the kill');
    await press(page, '[data-node="db"] button');
    await page.waitForFunction(
      () => /restarting[^]*Ready to accept/.test(document.querySelector('pre')?.textContent ?? ''),
      { polling: 50 },
    );
    await appears(page, '[data-node="db"][data-state="running"]');
    await sign(page, 'After the kill');

    await page.waitForFunction(
      async () => {
        const manifest = document.querySelector('#manifest')?.textContent ?? '';
        const { parts } = JSON.parse(manifest) as { parts: unknown[] };
        const cache = await caches.open(`backtab/bundle${location.pathname}`);
        return (await cache.keys()).length === parts.length;
      },
      { polling: 50 },
    );
    const second = await open();
    await siteText(second, /After the kill\nBefore the kill\nFrom the seed/);
    assert.match(await second.$eval('#notice', (it) => it.textContent), /another tab/);
    await page.close();
    await appears(second, '[data-node="check"][data-state="exited"][data-failed="false"]');
    const downloads = await second.evaluate(
      () =>
        performance.getEntriesByType('resource').filter((each) => each.name.endsWith('.bin'))
          .length,
    );
    assert.equal(downloads, 0, 'a later visit takes programs and data from the cache');

    await browser.kill();
    page = await open();
    await siteText(page, /After the kill/);
    // A copy at another path of the origin has data of its own. This host adds no final slash.
    const other = await open(copy);
    await siteText(other, /Sign\s+From the seed/);
    await other.close();
    await page.evaluate(() => (globalThis.confirm = () => true));
    await press(page, '#reset');
    await siteText(page, /Sign\s+From the seed/);
    assert.equal(await page.$('#problem:not([hidden])'), null);

    // A page of the user's own starts the same file with one call.
    const own = await browser.open();
    const imports = Object.fromEntries([
      ['backtab', '/node_modules/backtab/shim/dist/index.js'],
      ['backtab/stack', '/node_modules/backtab/shim/dist/stack.js'],
      ...['redis', 'nginx'].map((it) => [
        `@backtab/${it}`,
        `/node_modules/@backtab/${it}/index.js`,
      ]),
    ]) as object;
    writeFileSync(
      at('own.html'),
      `<script type="importmap">${JSON.stringify({ imports })}</script><script type="module">
          import { network } from 'backtab';
          import { up } from 'backtab/stack';
          const files = { 'public/style.css': 'public/style.css' };
          globalThis.answer = up('site.json', { files }).then(async (stack) =>
            (await network(stack.network).fetch('http://${front.node}:${front.port}/')).text());
        </script>`,
    );
    await page.close();
    await own.goto(`${origin}/own.html`);
    assert.match(String(await own.evaluate('answer')), /From the seed/);
  });
}

for (const name of browserNames) {
  test(`a bundle has the data of its setup jobs, and keeps edits until a reset in ${name}`, async () => {
    const built = (path: string) =>
      resolve(import.meta.dirname, `../../build/wasm/examples/${path}.wasm`);
    const client = (node: string, server: string, ...command: string[]) => ({
      ...{ name: node, program: built('kv/kv-client'), waitFor: [server] },
      args: [server, '6379', ...command],
    });
    const site = at(`edited-${name}`);
    const bundle = async (version: string): Promise<void> => {
      const nodes = [
        { name: 'db', server: 'redis', disk: 'db' },
        { name: 'cache', server: 'redis' },
        { ...client('migrate', 'db', 'APPEND', 'log', version), setup: true },
        { ...client('warm', 'cache', 'APPEND', 'log', 'warm'), setup: true },
        {
          ...client('first', 'db', 'APPEND', 'log', 'st'),
          ...{ setup: true, once: true, disk: 'jobs', after: ['migrate'] },
        },
        // It waits for the server only through the jobs.
        { ...client('read', 'db', 'GET', 'log'), waitFor: [], after: ['first'] },
        { ...client('peek', 'cache', 'GET', 'log'), after: ['warm'] },
        {
          name: 'web',
          program: built('http/file-server'),
          args: ['80', '/www'],
          dir: ['/www=www'],
        },
      ];
      writeFileSync(
        at('edited.json'),
        JSON.stringify({ open: 'web:80', edit: ['www/a.txt'], nodes }),
      );
      const { status, stderr } = await tool.command(['bundle', at('edited.json'), site]).finished;
      assert.equal(status, 0, stderr);
    };
    mkdirSync(at('www'), { recursive: true });
    writeFileSync(at('www/index.html'), 'The first page');
    for (const file of ['a.txt', 'twin.txt'])
      writeFileSync(at(`www/${file}`), '\ufeffold\r\ntext\r\n');
    await bundle('1');

    await using visitor = await Visitor.start(name, site);
    let tab = await visitor.visit(/The first page/);
    await tab.printed('read', /^1st\n/);
    await tab.printed('peek', /^warm\n/);
    assert.equal(await tab.page.$('[data-node="migrate"]'), null);
    await tab.go('/a.txt');
    await tab.shows(/old/);
    await tab.edit('www/a.txt', (text) => text.replace('old', 'new\nline'));
    await tab.shows(/new/);
    const bytes = await tab.evaluate(async (page) => [
      ...(await (await page.fetch('a.txt')).bytes()),
    ]);
    assert.equal(Buffer.from(bytes).toString(), '\ufeffnew\r\nline\r\ntext\r\n');
    await tab.go('http://web:80/twin.txt');
    await tab.shows(/old/);

    await visitor.killBrowser();
    await bundle('2');
    tab = await visitor.visit(/The first page/);
    await tab.printed('read', /^1st2\n/);
    await tab.go('/a.txt');
    await tab.shows(/new/);
    await tab.reset();
    await tab.shows(/The first page/);
    await tab.printed('read', /^2st\n/);
    await tab.go('/a.txt');
    await tab.shows(/old/);
    assert.equal(await tab.page.$('#problem:not([hidden])'), null);
  });
}
