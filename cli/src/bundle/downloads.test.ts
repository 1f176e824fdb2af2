/** What the visitors of a bundle download, from hosts without caching or ranges and over bad connections. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { dirname, join } from 'node:path';
import { before, test } from 'node:test';
import { Visitor, type BundleTab } from '../../../tests/support/visitor.ts';
import { browserNames } from '../browser/browsers.ts';
import { scratch, startProcess, tool, wasm } from '../../tests/built-tool.ts';

const at = (path: string): string => join(scratch, path);
const program = join(import.meta.dirname, '../../../build/wasm/examples/http/file-server.wasm');
const web = { name: 'web', program, args: ['80', '/www'], archive: ['/www=www.tar'] };
const later = randomBytes(700_000);

function put(path: string, content: Uint8Array | string): void {
  fs.mkdirSync(dirname(at(path)), { recursive: true });
  fs.writeFileSync(at(path), content);
}

/** Resolves to what the tool prints. */
async function bundle(site: string, cluster: object): Promise<string> {
  put('stack.json', JSON.stringify({ open: 'web:80', ...cluster }));
  // An older Node.js hands some bundles to this one, whose gzip gives the same files other names.
  const args = [tool, 'bundle', at('stack.json'), at(site)];
  const { out, err } = await startProcess(process.execPath, args, {}).result;
  assert.match(err, /^(backtab: running .*\n)?$/);
  return out;
}

let printed = '';

before(async () => {
  const scripts = Array.from({ length: 30 }, (_, index) => `lib/${index}.js`);
  for (const [index, path] of scripts.entries()) {
    put(`www/${path}`, `// ${randomBytes(30_000).toString('hex')}\nsum += ${index};`);
    put(`www/${path}.map`, randomBytes(200_000));
  }
  const tags = scripts.map((path) => `<script src="${path}"></script>`).join('');
  put(
    'www/index.html',
    `<script>sum = 0</script>${tags}<body><script>document.write(sum)</script>`,
  );
  put('www/later', later);
  put('www/unused', Buffer.alloc(10 << 20));
  execFileSync('tar', ['-cf', at('www.tar'), '-C', at('www'), '.']);
  printed = await bundle('site', { nodes: [web] });
});

const FIRST_PAGE = /^435$/;

async function readsLater(tab: BundleTab): Promise<void> {
  const digest = await tab.evaluate(async (site) => {
    const bytes = await (await site.fetch('later')).arrayBuffer();
    return new Uint8Array(await crypto.subtle.digest('SHA-256', bytes)).join();
  });
  assert.equal(digest, createHash('sha256').update(later).digest().join());
}

const filesIn = (paths: readonly string[]): string[] =>
  paths.filter((path) => path.startsWith('/files/')).sort();

/** Waits until the caches have exactly these files. */
async function stores({ page }: BundleTab, paths: readonly string[]): Promise<void> {
  await page.waitForFunction(
    async (wanted) => {
      const names = (await caches.keys()).filter((name) => name.startsWith('backtab/bundle'));
      const keys = await Promise.all(names.map(async (name) => (await caches.open(name)).keys()));
      const stored = keys.flat().map(({ url }) => new URL(url).pathname);
      return stored.sort().join() === wanted;
    },
    { polling: 50, timeout: 60_000 },
    [...new Set(filesIn(paths))].join(),
  );
}

/** Makes the page begin with a script. */
function runFirst(visitor: Visitor, script: string): void {
  const page = fs.readFileSync(at('site/index.html'), 'utf8');
  const changed = page.replace('<style>', `<script>${script}</script><style>`);
  visitor.intercept = ({ url }, response) =>
    url === '/' && Boolean(response.setHeader('content-type', 'text/html').end(changed));
}

const fileFor = ({ url = '' }: IncomingMessage): Buffer => fs.readFileSync(at(`site${url}`));

/** Sends the next third of a file, and drops the connection. */
function drop(request: IncomingMessage, response: ServerResponse, hasRanges: boolean): void {
  const file = fileFor(request);
  const from = hasRanges ? Number(/\d+/.exec(request.headers.range ?? '')?.[0] ?? 0) : 0;
  response.writeHead(from > 0 ? 206 : 200, {
    'content-length': file.length - from,
    'content-type': 'text/javascript',
    ...(from > 0 && { 'content-range': `bytes ${from}-${file.length - 1}/${file.length}` }),
  });
  response.write(file.subarray(from, from + Math.ceil(file.length / 3)));
  response.socket?.end();
}

test('a stack that does not start is still bundled, and the tool says so', async () => {
  const out = await bundle('broken', {
    nodes: [{ ...web, program: wasm('ends'), args: ['exit', '3'] }],
  });
  assert.match(out, /^Wrote .*\nA first visit may need more .*web: it exited with status 3/);
});

test('the cache leaves the reserve of a quota that Chromium does not report', async () => {
  for (let index = 0; index < 12; index++) put(`large/${index}`, Buffer.alloc(8 << 20, index));
  put('large/index.html', 'the page');
  await bundle('reserve', { nodes: [{ ...web, archive: [], dir: ['/www=large'] }] });
  for (const [quotaMiB, reserveMiB] of [
    [140, 64],
    [60, 30],
  ] as const) {
    await using visitor = await Visitor.start('chromium', at('reserve'));
    // The limit lasts as long as this empty tab.
    visitor.intercept = (_, response) => Boolean(response.end());
    const session = await (await visitor.visit()).page.createCDPSession();
    visitor.intercept = undefined;
    const { origin } = new URL(visitor.url);
    await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: quotaMiB << 20 });
    for (let visits = 0; visits < 2; visits++) {
      const { page } = await visitor.visit(/the page/);
      await page.evaluate(() => navigator.locks.request('backtab-bundle-reserve', () => undefined));
      const { usage } = await session.send('Storage.getUsageAndQuota', { origin });
      const freeMiB = quotaMiB - (usage >> 20);
      assert.ok(freeMiB >= reserveMiB && freeMiB <= reserveMiB + 9, `${freeMiB} MiB are free`);
      await page.close();
    }
  }
});

for (const [lack, script] of Object.entries({
  'navigator.storage': 'delete Navigator.prototype.storage',
  'a storage bucket':
    "navigator.storageBuckets.open = () => Promise.reject(new DOMException('', 'UnknownError'))",
})) {
  test(`downloads are kept without ${lack}`, async () => {
    await using visitor = await Visitor.start('chromium', at('site'));
    runFirst(visitor, script);
    await stores(await visitor.visit(FIRST_PAGE), visitor.requests);
  });
}

for (const browser of browserNames) {
  test(`a start takes few requests, and a later visit only the page in ${browser}`, async () => {
    fs.cpSync(at('site'), at(browser), { recursive: true });
    await using visitor = await Visitor.start(browser, at(browser));
    let tab = await visitor.visit(FIRST_PAGE);
    assert.ok(visitor.requests.length <= 10, visitor.requests.join());
    const promised = Number(/with ([\d.]+) MB/.exec(printed)?.[1]) * 1e6;
    assert.ok(Math.abs(tab.bytes - promised) < 100_000, `${tab.bytes} bytes, but: ${printed}`);
    await readsLater(tab);
    await stores(tab, visitor.requests);
    await visitor.killBrowser();

    const first = visitor.requests.splice(0);
    tab = await visitor.visit(FIRST_PAGE);
    await readsLater(tab);
    assert.deepEqual(filesIn(visitor.requests), []);
    assert.ok(![...first, ...visitor.requests].some((path) => path.startsWith('/runtime/')));
    assert.ok(tab.bytes < 50_000, `${tab.bytes} bytes`);
    await tab.page.close();

    // The next version has no archive.
    put('note', 'second version');
    await bundle(browser, { nodes: [{ ...web, archive: [], file: ['/www/index.html=note'] }] });
    tab = await visitor.visit(/second version/);
    const kept = first.filter((path) => fs.existsSync(at(browser + path)));
    assert.ok(!filesIn(visitor.requests).some((path) => kept.includes(path)));
    await stores(tab, [...kept, ...visitor.requests]);
  });

  test(`downloads are resumed where the host has ranges in ${browser}`, async () => {
    await using visitor = await Visitor.start(browser, at('site'));
    visitor.intercept = (request, response) => {
      const isFile =
        request.url?.startsWith('/files/') === true && fileFor(request).length > 200_000;
      if (isFile) drop(request, response, true);
      return isFile;
    };
    await readsLater(await visitor.visit(FIRST_PAGE));
  });

  test(`errors, drops, stalls and wrong bytes are retried without ranges in ${browser}`, async () => {
    await using visitor = await Visitor.start(browser, at('site'));
    let hasStalled = false;
    visitor.intercept = (request, response) => {
      const { url } = request;
      if (url === '/') return false;
      delete request.headers.range;
      const attempt = visitor.requests.filter((path) => path === url).length;
      const isScript = url === '/service-worker.js';
      if (attempt === 1 && !isScript) {
        const damaged = fileFor(request);
        response.end(damaged.fill(0, 20, 30));
      } else if (attempt <= 2) response.writeHead(503).end();
      else if (attempt === 3) drop(request, response, false);
      else if (attempt === 4 && !isScript) response.end(fileFor(request).subarray(0, 50));
      else if (!hasStalled)
        hasStalled = response.write(fileFor(request).subarray(0, 100_000)) || true;
      else return false;
      return true;
    };
    await readsLater(await visitor.visit(FIRST_PAGE));
  });

  test(`a permanent failure ends in a message in ${browser}`, async () => {
    await using visitor = await Visitor.start(browser, at('site'));
    for (const [smallest, answer, reason] of [
      [0, (response: ServerResponse) => response.writeHead(404).end(), 'HTTP 404'],
      [
        800_000,
        (response: ServerResponse) => response.end('<p>'),
        'the server answered with an HTML page, so the file is probably missing',
      ],
    ] as const) {
      visitor.intercept = (request, response) =>
        request.url !== '/' && fileFor(request).length > smallest && Boolean(answer(response));
      const tab = await visitor.visit();
      await tab.has('#problem:not([hidden])');
      assert.match(
        await tab.page.$eval('#problem', (each) => each.textContent),
        new RegExp(`^files/\\w+\\.bin could not be downloaded: ${reason}\\. Reload this page\\.$`),
      );
      await tab.page.close();
    }
  });

  test(`the site works if Cache Storage is refused or full in ${browser}`, async () => {
    await using visitor = await Visitor.start(browser, at('site'));
    for (const script of [
      "Object.defineProperty(window, 'caches', { get() { throw new DOMException('', 'SecurityError'); } })",
      "Cache.prototype.put = () => Promise.reject(new DOMException('', 'QuotaExceededError'))",
    ]) {
      runFirst(visitor, script);
      visitor.requests.length = 0;
      const tab = await visitor.visit(FIRST_PAGE);
      await readsLater(tab);
      const files = filesIn(visitor.requests);
      assert.deepEqual(files, [...new Set(files)]);
      await tab.page.close();
    }
  });

  test(`the site works under a policy without eval and blob: scripts in ${browser}`, async () => {
    put('page', 'the page');
    const nodes = [{ ...web, archive: [], file: ['/www/index.html=page'] }];
    await bundle('policy', { edit: ['page'], nodes });
    const common =
      "default-src 'self'; style-src 'unsafe-inline'; script-src 'self' 'unsafe-inline'";
    for (const [paths, policy] of [
      [/^/, `${common} 'wasm-unsafe-eval'; connect-src 'self' blob:`],
      [/^/, `${common} 'wasm-unsafe-eval' blob:; connect-src 'self' blob:; worker-src 'self'`],
      // Workers from the host have their own policy, which is none.
      [/^\/$/, `${common} blob:; connect-src 'self' blob:`],
    ] as const) {
      await using visitor = await Visitor.start(browser, at('policy'));
      visitor.intercept = ({ url = '' }, response) => {
        if (paths.test(url)) response.setHeader('content-security-policy', policy);
        return false;
      };
      const tab = await visitor.visit(/the page/);
      await tab.edit('page', () => 'edited');
      await tab.shows(/edited/);
      await visitor.killBrowser();
      await visitor.visit(/edited/);
    }
  });

  test(`a job with ifChanged runs again only after an edit or a reset in ${browser}`, async () => {
    put('note', 'original');
    put('page', 'the page');
    const job = { program: wasm('ends'), args: ['exit', '0'], ifChanged: true };
    const nodes = [
      { ...job, name: 'prepare', disk: 'prepare', setup: true },
      { ...job, name: 'job', disk: 'job', file: ['/note=note'], after: ['prepare'] },
      { ...web, archive: [], file: ['/www/index.html=page'], after: ['job'] },
    ];
    await bundle('jobs', { edit: ['note'], nodes });
    await using visitor = await Visitor.start(browser, at('jobs'));
    let tab = await visitor.visit(/the page/);
    await tab.printed('job', /^atexit/);
    const visitAgain = async (): Promise<void> => {
      await visitor.killBrowser();
      tab = await visitor.visit(/the page/);
      await tab.printed('job', /^backtab: skipped/);
    };
    await visitAgain();
    await tab.edit('note', () => 'edited');
    await tab.shows(/the page/);
    await tab.start('job');
    await tab.printed('job', /skipped[^]*atexit/);
    await tab.reaches('job', 'exited');
    await visitAgain();
    await tab.reset();
    await tab.printed('job', /^atexit/);
  });

  test(`a setup job that is new to a visitor runs on their older disks in ${browser}`, async () => {
    put('page', 'the page');
    const job = { program: wasm('ends'), args: ['exit', '0'], setup: true };
    const data = { ...job, name: 'data', disk: 'data' };
    const front = { ...web, archive: [], file: ['/www/index.html=page'] };
    await bundle('newer', { nodes: [data, { ...front, after: ['data'] }] });
    await using visitor = await Visitor.start(browser, at('newer'));
    await visitor.visit(/the page/).then(async (tab) => await tab.page.close());

    const migrate = { ...job, name: 'migrate', disk: 'migrate', ifChanged: true, after: ['data'] };
    await bundle('newer', { nodes: [data, migrate, { ...front, after: ['migrate'] }] });
    const { page } = await visitor.visit(/the page/);
    const printed = await page.$eval('[data-node="migrate"] pre', (log) => log.textContent);
    assert.match(printed, /^atexit/);
  });
}
