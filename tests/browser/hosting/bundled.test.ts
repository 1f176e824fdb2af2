/** A stack with a server package, in Vite's development servers, and in builds whose files are on an asset host. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { runtime } from '../../../release/installed.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { Project } from '../../packages/npm/project.ts';
import { assumption } from '../../support/assumption.ts';
import { startFreshBrowser } from '../../support/browser.ts';
import { runOk } from '../../support/sdk.ts';
import { browserSetting } from '../../support/settings.ts';
import { StaticHost } from './static-host.ts';
import { serveWithVite } from './vite.ts';

const [project, servers] = [new Project(), new ServerProject()];
await project.install('vite-7@npm:vite@7.3.8', 'vite-8@npm:vite@8.4.4', 'webpack@5.113.0');
const redis = await servers.install('redis');
const fresh = await startFreshBrowser(browserSetting());
after(async () => {
  await fresh.close();
  project.remove();
  servers[Symbol.dispose]();
});

/** Returns a path in the project, whose directory exists. */
function at(path: string): string {
  const whole = join(project.directory, path);
  mkdirSync(dirname(whole), { recursive: true });
  return whole;
}

const HTML = '<!doctype html><script type="module" src="./main.js"></script>';
const SERVER = `import { start } from '@backtab/redis';
  const main = async () => (await start()).snapshot().then(() => 'ready');`;
const STACK = `import * as redis from '@backtab/redis';
  import { network } from 'backtab';
  import { up } from 'backtab/stack';
  async function main() {
    await up('data:,{"nodes":[{"name":"db","server":"redis"}]}', { servers: { redis } });
    const server = await redis.start();
    await server.command('PING');
    await server.snapshot();
    return await network().url('db', 80).then(() => 'ready', ({ message }) => message);
  }`;

function writeApp(directory: string, code: string): string {
  writeFileSync(at(`${directory}/package.json`), '{"type":"module"}');
  writeFileSync(at(`${directory}/index.html`), HTML);
  writeFileSync(
    at(`${directory}/main.js`),
    `${code}\nmain().catch(String).then((text) => (document.title = text));`,
  );
  return at(directory);
}

/** Vite treats a package as a dependency only if its real path is in node_modules. */
function copyPackages(modules: string): void {
  for (const path of ['package.json', 'shim/dist'])
    cpSync(join(runtime, path), at(`${modules}/backtab/${path}`), {
      recursive: true,
      dereference: true,
    });
  cpSync(redis, at(`${modules}/@backtab/redis`), { recursive: true });
}

async function titleOf(url: string): Promise<string> {
  const page = await fresh.browser.newPage();
  await page.goto(url, { timeout: 0 });
  await page.waitForFunction(() => document.title !== '', { timeout: 120_000, polling: 100 });
  return await page.title().finally(() => page.close());
}

copyPackages('npm/node_modules');
const app = writeApp('npm', STACK);

// As with pnpm, the packages are outside the folders that Vite serves, and the app cannot resolve the peer dependency.
const STORE = 'pnpm/node_modules/.pnpm/@backtab+redis@0_backtab@0/node_modules';
copyPackages(STORE);
symlinkSync(at(`${STORE}/@backtab/redis`), at('pnpm/app/node_modules/@backtab/redis'));
const member = writeApp('pnpm/app', SERVER);

for (const version of [7, 8]) {
  const vite = at(`node_modules/vite-${version}`);
  const claim = `Vite ${version} serves a package in place if its entry ends in .jsx`;
  test(assumption(claim, 'release/bundling/node-bundle.ts'), async (t) => {
    assert.equal(await titleOf(await serveWithVite(t, vite, app)), 'ready');
  });

  test(`Vite ${version} serves the layout of pnpm below a base path`, async (t) => {
    assert.equal(await titleOf(await serveWithVite(t, vite, member, '--base', '/shop/')), 'ready');
  });
}

test('a pre-bundled library works in Vite 8, and in Vite 7 with the setting that its error names', async (t) => {
  writeFileSync(at('npm/node_modules/library/package.json'), '{"name":"library","type":"module"}');
  writeFileSync(at('npm/node_modules/library/index.js'), "export * from '@backtab/redis';");
  const user = writeApp('npm/user', SERVER.replace('@backtab/redis', 'library'));
  const load = async (version = 7) =>
    titleOf(await serveWithVite(t, at(`node_modules/vite-${version}`), user, '--force'));
  assert.equal(await load(8), 'ready');
  assert.match(await load(), /optimizeDeps\.exclude/);
  const config = "export default { optimizeDeps: { exclude: ['library'] } }";
  writeFileSync(join(user, 'vite.config.js'), config);
  assert.equal(await load(), 'ready');
});

test('in Vite 8, a page and its libraries of either format have one runtime', async (t) => {
  for (const [type, code] of Object.entries({
    module: "export { spawn } from 'backtab';",
    commonjs: "exports.spawn = require('backtab').spawn;",
  })) {
    writeFileSync(at(`npm/node_modules/as-${type}/package.json`), JSON.stringify({ type }));
    writeFileSync(at(`npm/node_modules/as-${type}/index.js`), code);
  }
  const code = `async function main() {
    const all = [await import('backtab'), await import('as-module'), await import('as-commonjs')];
    return new Set(all.map(({ spawn }) => spawn)).size;
  }`;
  const url = await serveWithVite(t, at('node_modules/vite-8'), writeApp('npm/formats', code));
  assert.equal(await titleOf(url), '1');
});

test("Node.js imports the packages under a development server's conditions", async () => {
  const conditions = ['browser', 'module', 'development'].map((name) => `--conditions=${name}`);
  const code = "import '@backtab/redis'; import 'backtab/stack'; import 'backtab/prompt';";
  await runOk(process.execPath, [...conditions, '--input-type=module', '-e', code], { cwd: app });
});

test('builds of Vite and webpack run from an asset host, and need only the service worker at home', async () => {
  using assets = await StaticHost.start(app, 'localhost');
  using site = await StaticHost.start(at('empty'));
  const expected = /^cannot register the service worker .* own origin/;
  const vite = at('node_modules/vite-8/bin/vite.js');
  await runOk(process.execPath, [vite, 'build', '--base', `${assets.origin}/dist/`], { cwd: app });
  site.page = readFileSync(join(app, 'dist/index.html'), 'utf8');
  assert.match(await titleOf(site.origin), expected);

  const output = { path: join(app, 'webpack'), publicPath: `${assets.origin}/webpack/` };
  const script = `require('webpack')(${JSON.stringify({ mode: 'development', entry: './main.js', output })}, (error, stats) => {
    if (error || stats.hasErrors()) throw error ?? new Error(stats.toString());
  });`;
  await runOk(process.execPath, ['-e', script], { cwd: app });
  site.page = HTML.replace('./', output.publicPath);
  assert.match(await titleOf(site.origin), expected);
});
