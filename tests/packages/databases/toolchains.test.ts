/** The packed packages under other runtimes, package managers and bundlers for servers. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { root, runOk } from '../../support/sdk.ts';
import { Project } from '../npm/project.ts';
import { startFreshBrowser } from '../../support/browser.ts';
import { copyTarballs, write } from './project.ts';

const tools = [
  ...['bun@1.5.0', 'deno@2.9.6', 'pnpm@12.30.1', '@yarnpkg/cli-dist@4.19.0', 'webpack@5.113.0'],
  ...['next@16.5.3', 'react@19.3.1', 'react-dom@19.3.1'],
];

const env = {
  PATH: `${dirname(process.execPath)}:${process.env['PATH']}`,
  ...{ NO_COLOR: '1', DO_NOT_TRACK: '1', DENO_NO_UPDATE_CHECK: '1', NEXT_TELEMETRY_DISABLED: '1' },
};

/** What `count` returns. */
const COUNTED = ':1 :2 :2 é';

/** Uses Redis through its published port, and PostgreSQL with all the files of its package. */
const COUNT = `import { connect } from 'node:net';
  import { text } from 'node:stream/consumers';
  import * as postgres from '@backtab/postgres-18';
  import { start } from '@backtab/redis';

  async function increment({ host, port }) {
    const socket = connect(port, host).end('INCR n\\r\\n');
    return (await text(socket)).trim();
  }

  export async function count() {
    const server = await start();
    const answers = [await increment(server)];
    const snapshot = await server.snapshot();
    answers.push(await increment(server));
    await server.restore(snapshot);
    answers.push(await increment(server));
    await server.stop();
    const database = await postgres.start();
    answers.push(await database.psql(['-Atc', "SELECT lower('É')"]).finally(database.stop));
    return answers.join(' ').trim();
  }`;

const MAIN = `import { mkdtempSync } from 'node:fs';
  import * as backtab from 'backtab';
  import * as redis from '@backtab/redis';
  import { count } from './count.js';
  import scenario from './scenario.cjs';
  const seen = await scenario({ backtab, redis, disks: mkdtempSync('disks-'), URL });
  console.log(seen === scenario.expected || seen, await count());`;

const project = new Project();
let packed: Record<string, string>;
after(() => project.remove());

function addSources({ directory }: Project): void {
  copyFileSync(join(root, 'ports/redis/tests/scenario.cjs'), join(directory, 'scenario.cjs'));
  write(directory, 'count.js', COUNT);
  write(directory, 'main.js', MAIN);
}

before(async () => {
  packed = await copyTarballs(project);
  // The scripts only link the programs that `installed` finds.
  await project.install('--ignore-scripts', ...Object.values(packed), ...tools);
  addSources(project);
});

function installed(pattern: string): string {
  const [file] = globSync(join(project.directory, 'node_modules', pattern));
  return file ?? assert.fail(`${pattern} is not installed`);
}

/** Resolves to all that a command prints. */
async function printed(
  { directory }: Project,
  program: string,
  ...args: string[]
): Promise<string> {
  const caches = { DENO_DIR: join(directory, '.deno'), BUN_RUNTIME_TRANSPILER_CACHE_PATH: '0' };
  const result = await runOk(program, args, { cwd: directory, env: { ...env, ...caches } });
  return result.stdout + result.stderr;
}

const EXPECTED = `true ${COUNTED}\n`;

test('Bun runs them', async () => {
  const bun = installed('@oven/*/bin/bun');
  assert.equal(await printed(project, bun, '--no-install', 'main.js'), EXPECTED);
});

test('Deno runs them', async () => {
  assert.equal(await printed(project, installed('@deno/*/deno'), 'run', '-A', 'main.js'), EXPECTED);
});

/** Installs the packages in a new project. `manager` takes `add` and `exec`. */
async function checkManager(t: TestContext, manager: string, settings: [string, string]) {
  const own = new Project();
  t.after(() => own.remove());
  addSources(own);
  write(own.directory, ...settings);
  await printed(own, manager, 'add', ...Object.entries(packed).map((pair) => pair.join('@file:')));
  assert.equal(await printed(own, manager, 'exec', 'node', 'main.js'), EXPECTED);
  const command = ['backtab', 'with', 'redis', '--', 'printenv', 'REDIS_URL'];
  assert.match(
    await printed(own, manager, 'exec', ...command),
    /^redis:\S+\n[\s!]*backtab: WARNING: nothing connected.*[\s!]*$/,
  );
}

test("Yarn installs them with Plug'n'Play", (t) => {
  const settings = ['enableNetwork', 'enableTelemetry', 'enableImmutableInstalls'];
  const text = `globalFolder: .yarn/global\n${settings.map((name) => `${name}: false\n`).join('')}`;
  return checkManager(t, installed('@yarnpkg/cli-dist/bin/yarn.js'), ['.yarnrc.yml', text]);
});

test('pnpm installs them', (t) => {
  const text = 'offline: true\nupdateNotifier: false\nstoreDir: .store\n';
  return checkManager(t, installed('@pnpm/exe.*/pnpm'), ['pnpm-workspace.yaml', text]);
});

test('webpack bundles them for Node.js', async () => {
  const script = `import webpack from 'webpack';
    const output = { filename: 'main.cjs' };
    webpack({ mode: 'development', target: 'node', entry: './main.js', output }, (error, stats) => {
      if (error || stats.hasErrors() || stats.hasWarnings()) throw error ?? new Error(stats.toString());
    });`;
  write(project.directory, 'webpack.js', script);
  await printed(project, process.execPath, 'webpack.js');
  assert.equal(await printed(project, process.execPath, 'dist/main.cjs'), EXPECTED);
});

const nextApplication = {
  'layout.js': 'export default ({ children }) => <html><body>{children}</body></html>;',
  'page.js': `'use client';
    import { useEffect } from 'react';
    import { start } from '@backtab/postgres-18';
    const answer = async () => (await start()).psql(['-Atc', 'SELECT 6 * 7']);
    export default function Page() {
      useEffect(() => void answer().catch(String).then((text) => (document.title = text)), []);
      return null;
    }`,
  'count/route.js': `import { count } from '../../count.js';
    export const GET = async () => new Response(await count().catch(String));`,
};

test('Next.js runs them in a page and in a route handler, without configuration', async (t) => {
  for (const [name, text] of Object.entries(nextApplication))
    write(project.directory, `app/${name}`, text);
  const next = installed('next/dist/bin/next');
  await printed(project, process.execPath, next, 'build');
  const server = spawn(process.execPath, [next, 'start', '--hostname=127.0.0.1', '--port=0'], {
    cwd: project.directory,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(server, 'exit');
  t.after(() => server.kill('SIGKILL') && exited);
  const origin = await new Promise<string>((resolve, reject) => {
    let text = '';
    server.stdout.on('data', (chunk) => {
      const [, address] = /(http:\S+)[^]*Ready/.exec((text += String(chunk))) ?? [];
      if (address !== undefined) resolve(address);
    });
    void exited.then(() => reject(new Error(text)));
  });
  assert.equal(await (await fetch(`${origin}/count`)).text(), COUNTED);

  const fresh = await startFreshBrowser('chromium');
  t.after(() => fresh.close());
  const page = await fresh.browser.newPage();
  await page.goto(origin);
  await page.waitForFunction(() => document.title !== '');
  assert.equal(await page.title(), '42');
});
