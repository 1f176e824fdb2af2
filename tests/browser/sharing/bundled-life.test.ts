/** The only tab of a shared database resumes from a freeze, whichever bundler has built its page. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { buildSync } from 'esbuild';
import type { Page } from 'puppeteer-core';
import { runtime } from '../../../release/installed.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { Project } from '../../packages/npm/project.ts';
import { startFreshBrowser } from '../../support/browser.ts';
import { PageServer } from '../../support/page-server.ts';
import { runOk } from '../../support/sdk.ts';
import { serveWithVite } from '../hosting/vite.ts';
import { freeze, WATCH_COPIES } from './freezing.ts';
import { run, untilIn } from './site.ts';

const [project, servers] = [new Project(), new ServerProject()];
await project.install('vite@8.4.4', 'webpack@5.113.0');
const redis = await servers.install('redis');
const fresh = await startFreshBrowser('chromium');
after(async () => {
  await fresh.close();
  project.remove();
  servers[Symbol.dispose]();
});

const at = (path: string): string => join(project.directory, path);
const [app, vite] = [at('app'), at('node_modules/vite')];
const HTML = '<!doctype html><script type="module" src="./main.js"></script>';
const deep = { recursive: true, dereference: true };
for (const path of ['package.json', 'shim/dist'])
  cpSync(join(runtime, path), at(`app/node_modules/backtab/${path}`), deep);
cpSync(redis, at('app/node_modules/@backtab/redis'), deep);
writeFileSync(at('app/package.json'), '{"type":"module"}');
writeFileSync(at('app/index.html'), HTML);
writeFileSync(
  at('app/main.js'),
  `import { start } from '@backtab/redis';
  start({ disk: 'db', shared: true }).then((db) => (window.db = db));`,
);

async function open(t: TestContext, url: string): Promise<Page> {
  const tab = await fresh.browser.newPage();
  t.after(() => tab.close());
  await tab.evaluateOnNewDocument(WATCH_COPIES);
  await tab.goto(url, { timeout: 0 });
  await untilIn(tab, `'db' in window && copies.size === 1`);
  assert.equal(await run(tab, `return db.command('INCR', 'n')`), 1);
  return tab;
}

async function freezeThrice(tab: Page): Promise<void> {
  for (const expected of [2, 3, 4]) {
    await freeze(tab);
    assert.equal(await run(tab, `return db.command('INCR', 'n')`), expected);
  }
}

function withEsbuild(outdir: string, splitting: boolean): void {
  const entryPoints = { main: './main.js', worker: 'backtab/worker' };
  buildSync({ absWorkingDir: app, entryPoints, outdir, splitting, bundle: true, format: 'esm' });
  for (const name of readdirSync(redis).filter((each) => each.endsWith('.wasm')))
    cpSync(join(redis, name), join(outdir, name));
}

const bundlers: Record<string, (output: string) => unknown> = {
  Vite: (output) =>
    runOk(process.execPath, [join(vite, 'bin/vite.js'), 'build', '--outDir', output], { cwd: app }),
  webpack(path) {
    const config = { mode: 'production', entry: './main.js', output: { path, publicPath: '/' } };
    const script = `require('webpack')(${JSON.stringify(config)}, (error, stats) => {
      if (error || stats.hasErrors()) throw error ?? new Error(stats.toString());
    });`;
    return runOk(process.execPath, ['-e', script], { cwd: app });
  },
  esbuild: (output) => withEsbuild(output, false),
  'esbuild with splitting': (output) => withEsbuild(output, true),
};

for (const [name, build] of Object.entries(bundlers)) {
  test(`a build of ${name} resumes without the web host, each time`, async (t) => {
    const directory = at(`app/dist-${name}`);
    await build(directory);
    if (name !== 'Vite') writeFileSync(join(directory, 'index.html'), HTML);
    const host = await PageServer.start({ directory });
    t.after(() => host.stop());
    const tab = await open(t, `${host.origin}/index.html`);
    host.goOffline();
    await freezeThrice(tab);
    // It needs a layer.
    await run(tab, 'await db.faults.crash()');
  });
}

test("a page of Vite's development server resumes from that server", async (t) => {
  // Vite reloads a page whose WebSocket a freeze has closed.
  writeFileSync(at('app/vite.config.js'), 'export default { server: { ws: false } }');
  await freezeThrice(await open(t, await serveWithVite(t, vite, app)));
});
