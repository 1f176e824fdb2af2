/** The guide's module under each bundler. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { runtime } from '../../../release/installed.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { Project } from '../../packages/npm/project.ts';
import { startFreshBrowser } from '../../support/browser.ts';
import { runOk } from '../../support/sdk.ts';
import { browserSetting } from '../../support/settings.ts';
import { StaticHost } from '../hosting/static-host.ts';
import { serveWithVite } from '../hosting/vite.ts';
import { guideModule, Reader } from './reader.ts';

const [project, servers] = [new Project(), new ServerProject()];
const cwd = project.directory;
await project.install('vite-7@npm:vite@7.3.8', 'vite@8.4.4', 'webpack@5.113.0');
const copy = (from: string, to: string): void =>
  cpSync(from, join(cwd, 'node_modules', to), { recursive: true, dereference: true });
for (const path of ['package.json', 'shim/dist']) copy(join(runtime, path), `backtab/${path}`);
copy(await servers.install('redis'), '@backtab/redis');
const HTML = `<!doctype html><meta charset="utf-8"><script type="module" src="./main.mjs"></script>
  <backtab-prompt server="redis" autostart>PING</backtab-prompt>`;
writeFileSync(join(cwd, 'index.html'), HTML);
writeFileSync(join(cwd, 'main.mjs'), guideModule.replaceAll('postgres-18', 'redis'));
const fresh = await startFreshBrowser(browserSetting());
after(async () => {
  await fresh.close();
  project.remove();
  servers[Symbol.dispose]();
});

async function answers(url: string): Promise<void> {
  const page = await fresh.browser.newPage();
  await page.goto(url);
  await new Reader(page).sees('PONG');
  await page.close();
}

test('a server that renders the page can import it', async () => {
  await runOk(process.execPath, ['main.mjs'], { cwd });
});

for (const vite of ['vite-7', 'vite'])
  test(`the development server of ${vite}`, async (t) => {
    await answers(await serveWithVite(t, join(cwd, 'node_modules', vite), cwd));
  });

test('a build of Vite', async () => {
  await runOk(process.execPath, ['node_modules/vite/bin/vite.js', 'build'], { cwd });
  using site = await StaticHost.start(join(cwd, 'dist'));
  await answers(site.origin);
});

test('a build of webpack', async () => {
  const output = { path: join(cwd, 'webpack'), publicPath: '/' };
  const config = {
    mode: 'production',
    entry: './main.mjs',
    output,
    optimization: { minimize: false },
    performance: false,
  };
  const script = `require('webpack')(${JSON.stringify(config)}, (error, stats) => {
    if (error || stats.hasErrors() || stats.hasWarnings()) throw error ?? new Error(stats.toString());
  });`;
  await runOk(process.execPath, ['-e', script], { cwd });
  using site = await StaticHost.start(output.path);
  site.page = HTML.replace('.mjs', '.js');
  await answers(site.origin);
});
