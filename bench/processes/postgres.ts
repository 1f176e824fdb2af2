/** pgbench on the gallery's PostgreSQL, on Debian's native one, and on PGlite. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { browserNames, type BrowserName } from '../../cli/src/browsers.ts';
import { choosePort } from '../../cli/src/host/profile.ts';
import { startPostgres } from '../../examples/gallery/postgres/native.ts';
import { Clients, outputOf, startServer } from '../../examples/gallery/postgres/testing.ts';
import { root, Tool } from '../../tests/e2e/support/tool.ts';
import { ROUNDS, type Figures } from './figures.ts';
import type { Script } from './pglite-worker.ts';
import { measurePglite } from './pglite.ts';

const SECONDS = 2;
const scripts: readonly Script[] = ['select-only', 'tpcb-like'];
/** Each script runs once more at first, so that the engine optimizes the code. */
const runs = scripts.flatMap((script) =>
  Array.from({ length: ROUNDS + 1 }, (_, round) => ({ script, counts: round > 0 })),
);

const rowOf = (script: Script, connections: number): string =>
  `${script}, ${connections === 1 ? '1 connection' : `${connections} connections`}`;

/** Has the server start pgbench as a process of its own node. */
function pgbenchInNode(clients: Clients, options: string[]): Promise<string> {
  return clients.query(`create temporary table report (line text);
    copy report from program 'pgbench --username=postgres ${options.join(' ')} postgres'; table report`);
}

async function measureInBrowser(
  browser: BrowserName,
  native: Clients,
  figures: Figures,
): Promise<void> {
  const tool = new Tool(browser);
  try {
    const port = await choosePort();
    const pgbench = `--file=/usr/bin/pgbench=${join(root, 'build/gallery/postgresql/pgbench')}`;
    await startServer(tool, port, { flags: ['--storage=opfs', pgbench] });
    const published = new Clients(port);
    await outputOf(published.pgbench('--initialize').finished);
    await published.query('checkpoint');
    const sides: Record<string, (options: string[]) => Promise<string>> = {
      Linux: (options) => outputOf(native.pgbench(...options).finished),
      [browser]: (options) => pgbenchInNode(published, options),
      [`${browser}, published`]: (options) => outputOf(published.pgbench(...options).finished),
    };
    for (const connections of [1, 10]) {
      for (const { script, counts } of runs) {
        const options = ['-n', `--builtin=${script}`, `--client=${connections}`, `-T${SECONDS}`];
        for (const [side, run] of Object.entries(sides)) {
          const rate = Number(/^tps = ([\d.]+)/m.exec(await run(options))?.[1]);
          if (counts) figures.add(rowOf(script, connections), side, rate);
        }
      }
    }
  } finally {
    await tool.dispose();
  }
}

/** Adds transactions per second to `figures`. The first time, it builds PostgreSQL. */
export async function measurePostgres(figures: Figures): Promise<void> {
  execFileSync('make', ['gallery', 'PROGRAM=postgres'], { cwd: root, stdio: 'inherit' });
  execFileSync('sdk/setup.sh', ['postgres'], { cwd: root, stdio: 'inherit' });
  const port = await choosePort();
  const server = await startPostgres(port, 'secret');
  try {
    const native = new Clients(port, 'user=tester password=secret');
    await outputOf(native.pgbench('--initialize').finished);
    for (const browser of browserNames) await measureInBrowser(browser, native, figures);
  } finally {
    await server.stop();
  }
  const pglite = await measurePglite({ runs: runs.map(({ script }) => script), seconds: SECONDS });
  for (const [browser, rates] of Object.entries(pglite)) {
    for (const [index, { script, counts }] of runs.entries()) {
      if (counts) figures.add(rowOf(script, 1), `${browser}, PGlite`, rates[index] ?? NaN);
    }
  }
}
