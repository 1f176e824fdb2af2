/**
 * The suite `start`, on a page that Vite has built: the scripts that it downloads to run a small program, and the
 * time of a `spawn` after another node has ended.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { transformSync } from 'esbuild';
import type { Page } from 'puppeteer-core';
import { browserTitle } from '../../cli/src/browser/browsers.ts';
import { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { root } from '../../tests/support/tool.ts';
import { compile, installPeers } from '../support/build.ts';
import { Figures } from '../support/figures.ts';
import { browsers } from '../support/in-browsers.ts';
import { output } from '../support/report.ts';
import { report } from '../support/rows.ts';

const WARM_UP = 3;
const ROUNDS = 15;

/** The pause before each measurement, in which the browser cleans up after the last one. */
const PAUSE_MS = 250;

const project = join(output, 'start');
const dist = join(project, 'dist');

/** The least that a start with a disk takes: a module, a lock, a database and a record. */
const BARE_WORKER = `const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
const read = async () => {
  const opening = indexedDB.open('bare');
  opening.onupgradeneeded = () => opening.result.createObjectStore('records');
  await done((await done(opening)).transaction('records').objectStore('records').get(1));
};
await Promise.all([WebAssembly.instantiateStreaming(fetch('/empty.wasm')), navigator.locks.request('bare', read)]);
postMessage(0);`;

/** Each resolves to milliseconds. */
const sides = {
  bare: `new Promise((resolve) => {
    const began = performance.now(), worker = new Worker('/bare.js', { type: 'module' });
    worker.onmessage = () => (resolve(performance.now() - began), worker.terminate());
  })`,
  backtab: `(async () => {
    const began = performance.now(), node = spawn({ program: '/hello.wasm', disk: 'hello' });
    const { done } = await node.stdout.getReader().read(), ms = performance.now() - began;
    const { message } = await node.exited;
    if (done) throw new Error(message);
    return ms;
  })()`,
};

function buildSite(): void {
  installPeers('start');
  mkdirSync(project, { recursive: true });
  const library = JSON.stringify(join(root, 'shim/dist/index.js'));
  writeFileSync(
    join(project, 'main.js'),
    `import { spawn } from ${library}; globalThis.spawn = spawn;`,
  );
  writeFileSync(join(project, 'index.html'), '<script type="module" src="/main.js"></script>');
  const vite = ['node_modules/vite/bin/vite.js', 'build', '--logLevel', 'error'];
  execFileSync(process.execPath, vite, { cwd: project, stdio: 'inherit' });
  copyFileSync(compile('start/hello.cc', 'start/hello.wasm', root), join(dist, 'hello.wasm'));
  writeFileSync(join(dist, 'empty.wasm'), '\0asm\x01\0\0\0');
  writeFileSync(join(dist, 'bare.js'), BARE_WORKER);
}

async function measureScripts(page: Page, where: string): Promise<void> {
  await page.evaluate(sides.backtab);
  const paths = await page.evaluate(() =>
    performance.getEntriesByType('resource').map(({ name }) => new URL(name).pathname),
  );
  if (!paths.some((path) => path.includes('/worker-')))
    throw new Error(`${where} has not listed the worker`);
  const scripts = [...new Set(paths)]
    .filter((path) => path.endsWith('.js'))
    .map((path) => readFileSync(join(dist, path), 'utf8'));
  const minified = scripts.map((code) => transformSync(code, { minify: true, format: 'esm' }).code);
  const kilobytes = (all: string[]): number =>
    all.reduce((sum, code) => sum + gzipSync(code).length / 1000, 0);
  report({
    table: 'start',
    what: 'Scripts that the page downloads, with gzip',
    where,
    unit: 'kB',
    value: kilobytes(scripts),
    baseline: { name: `Fully minified in ${where}`, value: kilobytes(minified) },
  });
}

async function measureSpawn(page: Page, where: string): Promise<void> {
  const what = '`spawn` after another node has ended';
  const times = new Figures();
  for (let round = -WARM_UP; round < ROUNDS; round++) {
    for (const [side, script] of Object.entries(sides)) {
      await delay(PAUSE_MS);
      const ms = Number(await page.evaluate(script));
      if (round >= 0) times.add(what, side, ms);
    }
  }
  report({
    table: 'start',
    what,
    where,
    unit: 'ms',
    value: times.median(what, 'backtab'),
    baseline: { name: `A bare worker in ${where}`, value: times.median(what, 'bare') },
  });
}

buildSite();
for (const name of browsers) {
  // Isolated pages have finer clocks.
  const browser = await KillableBrowser.start(name, { isolated: true, directory: dist });
  try {
    const page = await browser.open();
    await page.goto(`${page.url()}index.html`);
    await measureScripts(page, browserTitle(name));
    await measureSpawn(page, browserTitle(name));
  } finally {
    await browser.stop();
  }
}
