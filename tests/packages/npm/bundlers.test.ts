/** A page that is made by a bundler, from the runtime's package, in Chromium. */
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, suite, test } from 'node:test';
import sirv from 'sirv';
import { root, runOk } from '../../support/sdk.ts';
import { preview1Command } from '../../../shim/src/wasi/testing/programs.ts';
import { startFreshBrowser, type FreshBrowser } from '../../support/browser.ts';
import { serveWithVite } from '../../browser/hosting/vite.ts';
import { Project } from './project.ts';

/** Beside esbuild, which the checkout has. */
const bundlers = ['vite@8.4.4', 'webpack@5.113.0'];

const page = `
import { network, spawn } from 'backtab';
import { adapt } from 'backtab/adapt';
const workerUrl = new URLSearchParams(location.search).get('worker');
const nats = new URLSearchParams(location.search).get('nats');
const program = new URLSearchParams(location.search).has('old')
  ? await adapt(await (await fetch('/old.wasm')).bytes())
  : '/echo.wasm';
const mounts = new URLSearchParams(location.search).has('archive') ? { '/a': { archive: '/empty.tar' } } : {};
const node = spawn({ program, mounts, ...(workerUrl && { workerUrl }), ...(nats && { carrier: { nats } }) });
const input = new Response('hello').body.pipeTo(node.stdin).catch(() => undefined);
const [printed, { message }] = await Promise.all([new Response(node.stdout).text(), node.exited]);
// Finds the service worker, or says why not.
const serviceWorker = workerUrl ? { workerUrl: workerUrl.replace('worker', 'service-worker') } : {};
const problem = await network().url('web', 80, serviceWorker).then(() => '', String);
document.title = message ?? printed + problem;
`;

const html = '<!doctype html><script type="module" src="./main.js"></script>';
const dist = '/node_modules/backtab/dist';

const webpackScript = `
import webpack from 'webpack';
const output = { path: import.meta.dirname + '/webpack', filename: 'main.js' };
webpack({ mode: 'development', entry: './main.js', output }, (error, stats) => {
  if (error || stats.hasErrors()) throw error ?? new Error(stats.toString());
});
`;

suite('a page from a bundler', () => {
  const project = new Project();
  const files = sirv(project.directory, { dev: true });
  /** The paths that were asked for since the last page began to load. */
  let requested: string[] = [];
  const server = createServer((request, response) => {
    requested.push(request.url ?? '');
    files(request, response);
  });
  let origin = '';
  let browser: FreshBrowser;

  /** Loads a page; resolves to what it made of the program. */
  async function load(url: string): Promise<string> {
    requested = [];
    const tab = await browser.browser.newPage();
    await tab.goto(url);
    await tab.waitForFunction(() => document.title !== '');
    const title = await tab.title();
    await tab.close();
    return title;
  }

  /** Runs a component and a preview 1 command, and then a node that alone needs the layer for archives. */
  async function runAll(directory: string): Promise<void> {
    const layers = (): number =>
      // Bundlers rename the file, so it is known by its contents.
      requested.filter((path) => {
        const file = join(project.directory, path);
        return path.endsWith('.js') && readFileSync(file, 'utf8').includes('content-range');
      }).length;
    assert.deepEqual([await load(`${origin}/${directory}/`), layers()], ['hello', 0]);
    assert.deepEqual([await load(`${origin}/${directory}/?old`), layers()], ['old', 0]);
    assert.deepEqual([await load(`${origin}/${directory}/?archive`), layers()], ['hello', 1]);
  }

  /** The same with a NATS server that is none: only its client, once loaded, can find that out. */
  const loadWithNats = (directory: string): Promise<string> =>
    load(`${origin}/${directory}/?nats=${origin.replace('http', 'ws')}`);
  const noNatsServer = /^the NATS server ws:\S+ cannot be reached .* connect-src /;

  const esbuild = (...args: string[]) =>
    runOk(join(root, 'node_modules/.bin/esbuild'), args, { cwd: project.directory });

  function write(path: string, text: string): void {
    const file = join(project.directory, path);
    mkdirSync(join(file, '..'), { recursive: true });
    writeFileSync(file, text);
  }

  before(async () => {
    const runtime = await project.pack('shim');
    await project.install(runtime, ...bundlers);
    write('main.js', page);
    for (const directory of ['.', 'webpack', 'esbuild', 'esbuild-alone']) {
      write(join(directory, 'index.html'), html);
    }
    mkdirSync(join(project.directory, 'public'));
    for (const path of ['echo.wasm', 'public/echo.wasm']) {
      const program = join(root, 'build/wasm/tests/support/programs/echo.wasm');
      copyFileSync(program, join(project.directory, path));
    }
    for (const path of ['old.wasm', 'public/old.wasm']) {
      writeFileSync(join(project.directory, path), await preview1Command('old'));
    }
    for (const path of ['empty.tar', 'public/empty.tar']) write(path, '\0'.repeat(1024));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    // cast: a server that listens on TCP has an AddressInfo.
    origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    browser = await startFreshBrowser('chromium');
  });

  after(async () => {
    server.closeAllConnections();
    server.close();
    await browser.close();
    project.remove();
  });

  test('Vite needs no configuration', async () => {
    await project.run('vite', 'build', '--outDir', 'vite', '--base', './');
    await runAll('vite');
    assert.match(await loadWithNats('vite'), noNatsServer);
  });

  test('nor does its development server', async (t) => {
    const url = await serveWithVite(t, 'node_modules/vite', project.directory);
    assert.equal(await load(url), 'hello');
    assert.equal(await load(`${url}?old&archive`), 'old');
  });

  test('nor does webpack', async () => {
    write('webpack.js', webpackScript);
    await runOk(process.execPath, ['webpack.js'], { cwd: project.directory });
    await runAll('webpack');
    assert.match(await loadWithNats('webpack'), noNatsServer);
  });

  test('esbuild takes the workers as entries of their own', async () => {
    const workers = ['worker=backtab/worker', 'service-worker=backtab/service-worker'];
    const options = ['--bundle', '--format=esm', '--outdir=esbuild'];
    await esbuild('main.js', ...workers, ...options);
    assert.equal(await load(`${origin}/esbuild/`), 'hello');
    assert.equal(await load(`${origin}/esbuild/?old&archive`), 'old');
    assert.match(
      await loadWithNats('esbuild'),
      /esbuild\/nats\.js \(HTTP 404\): serve .* entry point backtab\/nats\)$/,
    );
    await esbuild('main.js', ...workers, ...options, '--splitting');
    await runAll('esbuild');
    await esbuild('nats=backtab/nats', ...options);
    assert.match(await loadWithNats('esbuild'), noNatsServer);
  });

  test('a page without the worker says so, and workerUrl mends it', async () => {
    const options = ['--bundle', '--format=esm', '--outdir=esbuild-alone'];
    await esbuild('main.js', ...options);
    const alone = `${origin}/esbuild-alone/`;
    assert.equal(
      await load(alone),
      `cannot load the worker script ${alone}worker.js (HTTP 404): serve the package's worker.js, ` +
        'and pass its URL as the option workerUrl, or reload the page if the site has changed',
    );
    const elsewhere = `${dist}/worker.js`;
    assert.equal(await load(`${alone}?worker=${elsewhere}`), 'hello');
    assert.equal(await load(`${alone}?old&archive&worker=${elsewhere}`), 'old');
    assert.match(await load(`${alone}?worker=http://[`), /cannot start the worker .*workerUrl/);
    copyFileSync(
      join(project.directory, elsewhere),
      join(project.directory, 'esbuild-alone/worker.js'),
    );
    assert.match(
      await load(`${alone}?archive`),
      /serve the package's wasi-archive\.js next to its worker\.js, or reload the page if the site has changed$/,
    );
    // It finds the files next to the package's index.js, though.
    write(
      'plain/main.js',
      page
        .replace("'backtab'", `'${dist}/index.js'`)
        .replace("'backtab/adapt'", `'${dist}/adapt.js'`),
    );
    write('plain/index.html', html);
    copyFileSync(
      join(project.directory, dist, 'service-worker.js'),
      join(project.directory, 'esbuild-alone/service-worker.js'),
    );
    assert.equal(await load(`${origin}/plain/?old&archive&worker=${alone}worker.js`), 'old');
  });
});
